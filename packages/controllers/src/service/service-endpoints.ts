/**
 * The lease endpoint reconciler: Endpoints and EndpointSlice of the Service default/kubernetes list the live
 * API servers. Every member renews its own lease and writes the addresses of all leases, so any one member
 * can remove a dead one.
 */
import { isDeepStrictEqual } from "node:util";
import { type JsonObject, type KubernetesObject, objectsIn } from "@quorate/object";
import type { ResourceStore } from "@quorate/registry";
import { KUBERNETES_SERVICE } from "../bootstrap/kubernetes-service.ts";
import type { ControllerContext } from "../controller.ts";
import { Periodic } from "../periodic.ts";
import { changeObject, createIfAbsent, findObject, serverContext } from "../write-as-server.ts";
import type { ApiServerLeases } from "./api-server-leases.ts";

/** This member, and the leases of all. */
export interface ServiceEndpointsOptions {
  readonly leases: ApiServerLeases;
  /** This member's advertise address. */
  readonly address: string;
  readonly port: number;
}

const INTERVAL_MS = 10_000;
const { namespace: NAMESPACE, name: NAME } = KUBERNETES_SERVICE;
/** Stops the EndpointSlice mirroring controller from mirroring: the slice is written here. */
const SKIP_MIRROR = "endpointslice.kubernetes.io/skip-mirror";
const SERVICE_NAME = "kubernetes.io/service-name";

/** Reconciles both objects with the leases every ten seconds, and removes this member when it stops. */
export class ServiceEndpoints extends Periodic {
  readonly #context: ControllerContext;
  readonly #options: ServiceEndpointsOptions;
  readonly #endpoints: ResourceStore;
  readonly #slices: ResourceStore;
  #hasWrittenPort = false;

  constructor(context: ControllerContext, options: ServiceEndpointsOptions) {
    const { clock, log } = context;
    super({
      name: "kubernetes-service-endpoints",
      clock,
      log,
      intervalMs: INTERVAL_MS,
      run: () => this.#reconcile(),
    });
    this.#context = context;
    this.#options = options;
    this.#endpoints = context.stores.store("", "endpoints");
    this.#slices = context.stores.store("discovery.k8s.io", "endpointslices");
  }

  /** Stops and removes this member's address, so that clients fail over at once. */
  override async stop(): Promise<void> {
    await super.stop();
    try {
      await this.#options.leases.remove(this.#options.address);
      await this.#write(await this.#options.leases.list());
    } catch {
      // The lease expires by itself, and another member writes the endpoints then.
    }
  }

  async #reconcile(): Promise<void> {
    const { leases, address } = this.#options;
    await leases.renew(address);
    const addresses = await leases.list();
    // Safety: our own was just renewed, so none means that something is wrong with the list.
    if (addresses.length === 0) throw new Error("no API server has a lease: the endpoints stay as they are");
    await this.#write(addresses);
  }

  #port(): JsonObject {
    return { name: "https", port: this.#options.port, protocol: "TCP" };
  }

  async #write(addresses: readonly string[]): Promise<void> {
    const sorted = [...addresses].sort();
    const [subset] = objectsIn(await this.#writeEndpoints(sorted), "subsets");
    this.#hasWrittenPort = true;
    await this.#writeSlice(sorted, subset ? objectsIn(subset, "ports") : [this.#port()]);
  }

  /** Returns the Endpoints as they are meant to be. */
  async #writeEndpoints(addresses: readonly string[]): Promise<KubernetesObject> {
    const change = (endpoints: KubernetesObject): boolean => {
      const [subset, ...more] = objectsIn(endpoints, "subsets");
      const known = objectsIn(subset, "addresses").map(({ ip }) => ip);
      const isMarked = endpoints.metadata.labels?.[SKIP_MIRROR] === "true";
      // A member writes its port only at its start: members with different ports would take turns forever.
      const stored = more.length === 0 ? objectsIn(subset, "ports") : [];
      const ports = this.#hasWrittenPort && stored.length > 0 ? stored : [this.#port()];
      const hasPorts = subset === undefined || isDeepStrictEqual(stored, ports);
      if (isMarked && hasPorts && isDeepStrictEqual(known, addresses)) return false;
      endpoints.metadata.labels = { ...endpoints.metadata.labels, [SKIP_MIRROR]: "true" };
      endpoints["subsets"] =
        addresses.length === 0 ? [] : [{ addresses: addresses.map((ip) => ({ ip })), ports }];
      return true;
    };
    const found = await findObject(this.#endpoints, NAMESPACE, NAME, true);
    const { clock } = this.#context;
    if (found) {
      const wanted = found.decode();
      if (change(wanted))
        await changeObject(this.#endpoints, clock, { namespace: NAMESPACE, name: NAME, change });
      return wanted;
    }
    const endpoints: KubernetesObject = {
      kind: "Endpoints",
      apiVersion: "v1",
      metadata: { ...KUBERNETES_SERVICE },
    };
    change(endpoints);
    await createIfAbsent(this.#endpoints, clock, endpoints);
    return endpoints;
  }

  async #writeSlice(addresses: readonly string[], ports: readonly JsonObject[]): Promise<void> {
    const { clock } = this.#context;
    const addressType = addresses.length > 0 && addresses.every((ip) => ip.includes(":")) ? "IPv6" : "IPv4";
    const endpoints = addresses.map((ip) => ({ addresses: [ip], conditions: { ready: true } }));
    const change = (slice: KubernetesObject): boolean => {
      const isLabelled = slice.metadata.labels?.[SERVICE_NAME] === NAME;
      const hasPorts = isDeepStrictEqual(objectsIn(slice, "ports"), ports);
      if (isLabelled && hasPorts && isDeepStrictEqual(slice["endpoints"] ?? [], endpoints)) return false;
      slice.metadata.labels = { ...slice.metadata.labels, [SERVICE_NAME]: NAME };
      slice["endpoints"] = endpoints;
      slice["ports"] = [...ports];
      return true;
    };
    const found = await findObject(this.#slices, NAMESPACE, NAME, true);
    const current = found?.decode();
    if (current && current["addressType"] !== addressType) {
      // The type of a slice can't be changed.
      await this.#slices.delete(NAMESPACE, NAME, {}, serverContext(clock, NAMESPACE));
    } else if (current) {
      if (change(current))
        await changeObject(this.#slices, clock, { namespace: NAMESPACE, name: NAME, change });
      return;
    }
    const slice: KubernetesObject = {
      kind: "EndpointSlice",
      apiVersion: "discovery.k8s.io/v1",
      metadata: { ...KUBERNETES_SERVICE },
      addressType,
    };
    change(slice);
    await createIfAbsent(this.#slices, clock, slice);
  }
}
