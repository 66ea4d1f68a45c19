/**
 * node-lifecycle-controller, as far as pods need it: removes the not-ready taint once a new node is ready,
 * and sets the conditions of a node without heartbeats to Unknown.
 */
import { type Log, SystemClock } from "@quorate/base";
import { WorkQueue } from "@quorate/client/work-queue";
import { formatTime, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import { hasCondition, keyOf, type ObjectCache } from "./object-cache.ts";

const NOT_READY = "node.kubernetes.io/not-ready";
const UNREACHABLE = "node.kubernetes.io/unreachable";
/** As kube-controller-manager's --node-monitor-grace-period. */
const GRACE_MS = 50_000;
const LOOK_MS = 10_000;

/** Runs from construction until `stop`. `leases` are those in kube-node-lease. */
export class NodeLifecycleController {
  readonly #nodes: ObjectCache;
  readonly #leases: ObjectCache;
  readonly #queue: WorkQueue;
  /** By node: the `renewTime` of its Lease, and when this process first saw that value. */
  readonly #heartbeats = new Map<string, { readonly renewTime: string; readonly seenMs: number }>();

  constructor(nodes: ObjectCache, leases: ObjectCache, log: Log) {
    this.#nodes = nodes;
    this.#leases = leases;
    this.#queue = new WorkQueue({
      clock: new SystemClock(),
      concurrency: 1,
      run: (key) => this.#reconcile(key),
      failed: (node, why) => log("debug", "failed to reconcile a node", { node, why }),
    });
    nodes.onChange((node) => this.#queue.add(keyOf(node)));
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  async #reconcile(key: string): Promise<number | undefined> {
    const node = this.#nodes.find(key);
    if (node === undefined) {
      this.#heartbeats.delete(key);
      return undefined;
    }
    const isGone = this.#silenceMs(node) > GRACE_MS;
    if (isGone && hasCondition(node, "Ready")) await this.#giveUp(node);
    const isReady = !isGone && hasCondition(node, "Ready");
    const taints = objectsIn(node.spec, "taints");
    const wanted = isReady ? undefined : isGone ? UNREACHABLE : NOT_READY;
    const kept = taints.filter((one) => ![NOT_READY, UNREACHABLE].includes(stringIn(one, "key")));
    if (wanted !== undefined) kept.push({ key: wanted, effect: "NoSchedule" });
    const names = (list: readonly unknown[]) => list.map((one) => stringIn(one, "key")).join();
    if (names(kept) !== names(taints)) await this.#nodes.patch(node, { spec: { taints: kept } });
    return LOOK_MS;
  }

  /**
   * As in kube-controller-manager, any change of `renewTime` is a heartbeat, and its value is not compared
   * with the clock: a restore or a reset brings old Leases back, and tests set the date.
   */
  #silenceMs(node: KubernetesObject): number {
    const lease = this.#leases.find(`kube-node-lease/${node.metadata.name}`);
    const renewTime = stringIn(lease?.spec, "renewTime");
    const last = this.#heartbeats.get(keyOf(node));
    if (last?.renewTime === renewTime) return performance.now() - last.seenMs;
    this.#heartbeats.set(keyOf(node), { renewTime, seenMs: performance.now() });
    return 0;
  }

  async #giveUp(node: KubernetesObject): Promise<void> {
    const lastTransitionTime = formatTime(Date.now());
    const unknownStatus = { reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." };
    const conditions = objectsIn(node.status, "conditions").map((one) => ({
      type: stringIn(one, "type"),
      status: "Unknown",
      ...unknownStatus,
      lastTransitionTime,
    }));
    await this.#nodes.patchStatus(node, { conditions });
  }
}
