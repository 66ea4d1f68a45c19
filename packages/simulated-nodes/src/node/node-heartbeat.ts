/**
 * Node registration and heartbeats: renews the node's Lease every ten seconds and its status every five
 * minutes, and registers the node again if it was deleted.
 */
import { type Log, messageOf } from "@quorate/base";
import { type ApiClient, ApiError, STRATEGIC_PATCH } from "@quorate/client";
import { formatMicroTime, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import { type NodeIdentity, nodeObject, nodeStatus } from "./node-object.ts";

const LEASE_SECONDS = 40;
const RENEW_MS = 10_000;
const STATUS_MS = 300_000;
const NODES = "/api/v1/nodes";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";

/** Works from `start` to `stop`. */
export class NodeHeartbeat {
  readonly #api: ApiClient;
  readonly #identity: NodeIdentity;
  readonly #log: Log;
  #timer: NodeJS.Timeout | undefined;
  #toldMs = 0;
  #isStopped = false;

  constructor(api: ApiClient, identity: NodeIdentity, log: Log) {
    this.#api = api;
    this.#identity = identity;
    this.#log = log;
  }

  /** Resolves once the node is registered. */
  async start(): Promise<void> {
    await this.#register();
    await this.#renew().catch((error: unknown) => this.#miss(error));
    this.#plan();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  #plan(): void {
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => {
      void this.#beat().finally(() => this.#plan());
    }, RENEW_MS);
  }

  async #beat(): Promise<void> {
    try {
      await this.#renew();
      if (performance.now() - this.#toldMs >= STATUS_MS || (await this.#isGivenUp())) await this.#register();
    } catch (error) {
      this.#miss(error);
    }
  }

  /**
   * Whether the node lifecycle controller has marked the node Unknown, which only a new status undoes. The
   * node can't tell from its own heartbeats: that controller has its own grace period, and its watch may lag.
   */
  async #isGivenUp(): Promise<boolean> {
    const node = await this.#find(`${NODES}/${this.#identity.name}`);
    return objectsIn(node?.status, "conditions").some(
      (one) => stringIn(one, "type") === "Ready" && stringIn(one, "reason") === "NodeStatusUnknown",
    );
  }

  #miss(error: unknown): void {
    if (this.#isStopped) return;
    this.#log("warn", "the node heartbeat failed", {
      node: this.#identity.name,
      why: messageOf(error),
    });
  }

  async #register(): Promise<void> {
    const path = `${NODES}/${this.#identity.name}`;
    const found = await this.#find(path);
    const node = found ?? (await this.#api.call("POST", NODES, nodeObject(this.#identity)));
    const status = nodeStatus(this.#identity, node, Date.now());
    await this.#api.call("PATCH", `${path}/status`, { status }, STRATEGIC_PATCH);
    this.#toldMs = performance.now();
  }

  async #renew(): Promise<void> {
    const { name } = this.#identity;
    const renewTime = formatMicroTime(Date.now());
    const path = `${LEASES}/${name}`;
    const lease = await this.#find(path);
    const spec = { holderIdentity: name, leaseDurationSeconds: LEASE_SECONDS, renewTime };
    if (lease !== undefined) {
      await this.#api.call("PUT", path, { ...lease, spec: { ...lease.spec, ...spec } });
      return;
    }
    const node = await this.#find(`${NODES}/${name}`);
    if (node === undefined) {
      await this.#register();
      return;
    }
    const owner = { kind: "Node", apiVersion: "v1", name, uid: node.metadata.uid };
    const metadata = { name, namespace: "kube-node-lease", ownerReferences: [owner] };
    await this.#api.call("POST", LEASES, {
      kind: "Lease",
      apiVersion: "coordination.k8s.io/v1",
      metadata,
      spec,
    });
  }

  async #find(path: string): Promise<KubernetesObject | undefined> {
    try {
      return await this.#api.call("GET", path);
    } catch (error) {
      if (error instanceof ApiError && error.code === 404) return undefined;
      throw error;
    }
  }
}
