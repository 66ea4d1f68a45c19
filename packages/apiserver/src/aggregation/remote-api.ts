/** A group version that an aggregated API server serves, as its APIService describes it. */
import {
  isTrueIn,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  serviceUnavailable,
  stringIn,
} from "@quorate/object";
import type { BackendTls } from "../proxy/backend-address.ts";

/** The order of groups and versions in discovery; higher priorities first. */
export interface ApiPriority {
  readonly group: number;
  readonly version: number;
}

/** Immutable: a change of the APIService that affects routing creates a new one. */
export interface RemoteApi {
  /** The APIService's: `<version>.<group>`. */
  readonly name: string;
  readonly group: string;
  readonly version: string;
  readonly service: { readonly namespace: string; readonly name: string; readonly port: number };
  /** How its serving certificate is verified. */
  readonly tls: BackendTls;
  readonly isAvailable: boolean;
  /** Why it is unavailable; "" if it has not been checked yet. */
  readonly reason: string;
}

const HTTPS_PORT = 443;

/** Undefined for a local APIService. */
export function remoteApiOf({ metadata, spec, status }: KubernetesObject): RemoteApi | undefined {
  const service = objectIn(spec, "service");
  const [namespace, name] = [stringIn(service, "namespace"), stringIn(service, "name")];
  if (name === "") return undefined;
  const available = objectsIn(status, "conditions").find((one) => one.type === "Available");
  const ca = Buffer.from(stringIn(spec, "caBundle"), "base64").toString();
  return {
    name: metadata.name!,
    group: stringIn(spec, "group"),
    version: stringIn(spec, "version"),
    service: { namespace, name, port: numberIn(service, "port") || HTTPS_PORT },
    tls: {
      serverName: `${name}.${namespace}.svc`,
      ca: ca === "" ? undefined : ca,
      skipsVerification: isTrueIn(spec, "insecureSkipTLSVerify") ? true : undefined,
    },
    isAvailable: available?.status === "True",
    reason: stringIn(available, "reason"),
  };
}

/** Throws a 503 that says why the APIService is unavailable. */
export function requireAvailable({ name, isAvailable, reason }: RemoteApi): void {
  if (isAvailable) return;
  const why = reason === "" ? "has not been looked at yet" : `says ${reason}`;
  throw serviceUnavailable(`service unavailable: APIService "${name}" ${why}`);
}

/** The priorities of an APIService. */
export function priorityOf({ spec }: KubernetesObject): ApiPriority {
  return { group: numberIn(spec, "groupPriorityMinimum"), version: numberIn(spec, "versionPriority") };
}
