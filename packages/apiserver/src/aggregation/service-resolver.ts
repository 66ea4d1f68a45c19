/** Resolves a Service to an address: its cluster IP, or one of its endpoints. */

import type { Random } from "@quorate/base";
import { type KubernetesObject, numberIn, objectsIn, stringIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import { readyEndpoints } from "../proxy/service-endpoints.ts";
import type { RemoteApi } from "./remote-api.ts";

/** An address to connect to. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Resolves on every call, since Services and endpoints change. */
export class ServiceResolver {
  readonly #stores: ObjectStores;
  readonly #lookup: ObjectLookup;
  readonly #random: Random;
  readonly #toEndpoints: boolean;

  /** `toEndpoints`: cluster IPs are unreachable, as no kube-proxy runs on this host. */
  constructor(stores: ObjectStores, random: Random, toEndpoints: boolean) {
    this.#stores = stores;
    this.#lookup = new ObjectLookup(stores);
    this.#random = random;
    this.#toEndpoints = toEndpoints;
  }

  /** Rejects with the reason if the Service can't be resolved. */
  async of({ namespace, name, port }: RemoteApi["service"]): Promise<HostPort> {
    const service = (await this.#lookup.find("", "services", namespace, name))?.decodeSparsely();
    if (service === undefined) throw new Error(`service "${name}" not found`);
    const type = stringIn(service.spec, "type") || "ClusterIP";
    if (type === "ExternalName") {
      if (this.#toEndpoints) throw new Error(`unsupported service type "${type}"`);
      return { host: stringIn(service.spec, "externalName"), port };
    }
    const found = objectsIn(service.spec, "ports").find((one) => numberIn(one, "port") === port);
    if (found === undefined) throw new Error(`no service port ${port} found for service "${name}"`);
    return this.#toEndpoints
      ? this.#endpoint(service, stringIn(found, "name"))
      : clusterAddress(service, port);
  }

  async #endpoint(service: KubernetesObject, portName: string): Promise<HostPort> {
    const [first] = await readyEndpoints(this.#stores, this.#random, service, portName);
    if (first !== undefined) return { host: first.host, port: first.port };
    throw new Error(`no endpoints available for service "${service.metadata.name}"`);
  }
}

function clusterAddress({ spec }: KubernetesObject, port: number): HostPort {
  const host = stringIn(spec, "clusterIP");
  if (host === "" || host === "None") throw new Error('cannot route to service with ClusterIP "None"');
  return { host, port };
}
