/** Checks that the Service of an APIService exists, has the port and has ready endpoints. */
import {
  hasField,
  type KubernetesObject,
  labelSelectorFromSet,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { findObject } from "../write-as-server.ts";
import type { Availability } from "./availability.ts";

/** The label that links an EndpointSlice to its Service. */
export const SERVICE_LABEL = "kubernetes.io/service-name";

const HTTPS_PORT = 443;

/** Returns what is missing, or undefined. */
export async function checkService(
  stores: ObjectStores,
  { spec }: KubernetesObject,
): Promise<Availability | undefined> {
  const reference = objectIn(spec, "service");
  const [namespace, name] = [stringIn(reference, "namespace"), stringIn(reference, "name")];
  const port = numberIn(reference, "port") || HTTPS_PORT;
  const about = `service/${name} in "${namespace}"`;
  const service = (await findObject(stores.store("", "services"), namespace, name, true))?.decode();
  if (service === undefined) return missing("ServiceNotFound", `${about} is not present`);
  if ((stringIn(service.spec, "type") || "ClusterIP") !== "ClusterIP") return undefined;
  const found = objectsIn(service.spec, "ports").find((one) => numberIn(one, "port") === port);
  if (found === undefined) return missing("ServicePortError", `${about} is not listening on port ${port}`);
  const slices = await stores.store("discovery.k8s.io", "endpointslices").list({
    namespace,
    labelSelector: labelSelectorFromSet({ [SERVICE_LABEL]: name }),
    resourceVersion: "0",
  });
  if (slices.items.length === 0) {
    return missing("EndpointsNotFound", `cannot find endpointslices for ${about}`);
  }
  const portName = stringIn(found, "name");
  if (slices.items.some((item) => isReady(item.decode(), portName))) return undefined;
  const why = `endpointslices for ${about} have no addresses with port name "${portName}"`;
  return missing("MissingEndpoints", why);
}

function missing(reason: string, message: string): Availability {
  return { status: "False", reason, message };
}

function isReady(slice: KubernetesObject, portName: string): boolean {
  const isOpen = objectsIn(slice, "ports").some(
    (one) => stringIn(one, "name") === portName && hasField(one, "port"),
  );
  return isOpen && objectsIn(slice, "endpoints").some((one) => objectIn(one, "conditions").ready !== false);
}
