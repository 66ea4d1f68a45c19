/**
 * A minimal scheduler: binds each pod to the feasible node with the fewest pods. It is inactive while
 * kube-scheduler holds its Lease.
 */
import { type Log, messageOf, SystemClock } from "@quorate/base";
import { type ApiClient, ApiError } from "@quorate/client";
import { WorkQueue } from "@quorate/client/work-queue";
import { formatTime, type KubernetesObject, listIn, numberIn, objectsIn, stringIn } from "@quorate/object";
import { EventWriter } from "../pods/event-writer.ts";
import { fitFilter } from "./node-fit.ts";
import { keyOf, type ObjectCache } from "./object-cache.ts";
import { PlacedPods } from "./placed-pods.ts";
import { affinityFilter } from "./pod-affinity.ts";
import { isActive } from "./pods-of-template.ts";
import { claimNamesOf, isBound } from "./volume-binder.ts";

const SCHEDULER = "default-scheduler";
const SCHEDULER_LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler";
const BINDINGS_AT_ONCE = 16;
const LOOK_MS = 5_000;
/** The retry interval for unschedulable pods. */
const RETRY_MS = 5_000;
/** The same after other pods have changed. */
const SOON_MS = 250;
/** The queue key that stands for all unschedulable pods. Those of pods have a slash. */
const UNSCHEDULABLE = "unschedulable";

/** What the scheduler watches. */
export interface SchedulerCaches {
  readonly pods: ObjectCache;
  readonly nodes: ObjectCache;
  readonly claims: ObjectCache;
  readonly namespaces: ObjectCache;
}

/** Runs from construction until `stop`. */
export class PodScheduler {
  readonly #api: ApiClient;
  readonly #pods: ObjectCache;
  readonly #nodes: ObjectCache;
  readonly #claims: ObjectCache;
  readonly #namespaces: ObjectCache;
  /** Keys by uid of the pods that wait for a node. */
  readonly #waiting = new Map<string, string>();
  /** Keys of the pods that fit nowhere at their last attempt. */
  readonly #unschedulable = new Set<string>();
  readonly #placed = new PlacedPods();
  /** Uids of the pods whose binding is in flight; they count as placed. */
  readonly #assumed = new Set<string>();
  readonly #events: EventWriter;
  readonly #queue: WorkQueue;
  #lookedMs = 0;
  #hasScheduler = Promise.resolve(false);

  constructor(api: ApiClient, { pods, nodes, claims, namespaces }: SchedulerCaches, log: Log) {
    this.#api = api;
    this.#pods = pods;
    this.#nodes = nodes;
    this.#claims = claims;
    this.#namespaces = namespaces;
    this.#events = new EventWriter(api, { component: SCHEDULER });
    this.#queue = new WorkQueue({
      clock: new SystemClock(),
      concurrency: BINDINGS_AT_ONCE,
      run: (key) => this.#bind(key),
      failed: (pod, why) => log("debug", "a pod is not bound yet", { pod, why: messageOf(why) }),
    });
    pods.onChange((pod) => {
      const uid = pod.metadata.uid!;
      if (!this.#assumed.has(uid)) this.#place(uid);
      if (isWaiting(pod) && pods.findByUid(uid)) this.#waiting.set(uid, keyOf(pod));
      else this.#waiting.delete(uid);
      if (isWaiting(pod)) this.#queue.add(keyOf(pod));
      // Another pod's arrival or end may make room, or satisfy an affinity.
      else if (this.#unschedulable.size > 0) this.#queue.addAfter(UNSCHEDULABLE, SOON_MS);
    });
    nodes.onChange(() => {
      for (const key of this.#waiting.values()) this.#queue.add(key);
    });
    claims.onChange(({ metadata: { namespace, name } }) => {
      for (const [uid, key] of this.#waiting) {
        const pod = pods.findByUid(uid);
        if (pod?.metadata.namespace === namespace && claimNamesOf(pod!).includes(name!)) this.#queue.add(key);
      }
    });
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  async #bind(key: string): Promise<number | undefined> {
    if (key === UNSCHEDULABLE) {
      for (const one of [...this.#unschedulable]) this.#queue.add(one);
      return undefined;
    }
    this.#unschedulable.delete(key);
    const pod = this.#pods.find(key);
    if (pod === undefined || !isWaiting(pod)) return undefined;
    if (await this.#isAside()) return LOOK_MS;
    const unmet = this.#unmetClaim(pod);
    if (unmet !== undefined) return this.#markUnschedulable(pod, unmet);
    const { best, reasons } = this.#chooseNode(pod);
    if (best === undefined) return this.#markUnschedulable(pod, summaryOf(reasons));
    const { namespace, name, uid } = pod.metadata;
    const bound = { ...pod, spec: { ...pod.spec, nodeName: best } };
    // Safety: in the same turn as the choice, so that the next one sees it.
    this.#assumed.add(uid!);
    this.#placed.set(bound);
    try {
      await this.#api.call("POST", `/api/v1/namespaces/${namespace}/pods/${name}/binding`, {
        kind: "Binding",
        apiVersion: "v1",
        metadata: { name, namespace, uid },
        target: { kind: "Node", apiVersion: "v1", name: best },
      });
      // The watch lags.
      this.#pods.expect(bound);
    } catch (error) {
      if (!(error instanceof ApiError) || (error.code !== 404 && error.code !== 409)) throw error;
    } finally {
      this.#assumed.delete(uid!);
      this.#place(uid!);
    }
    return undefined;
  }

  #place(uid: string): void {
    const pod = this.#pods.findByUid(uid);
    if (pod === undefined) this.#placed.delete(uid);
    else this.#placed.set(pod);
  }

  /** `reasons` are complete only if no node is feasible. */
  #chooseNode(pod: KubernetesObject): { best: string | undefined; reasons: readonly string[] } {
    const placed = this.#placed;
    const nodes = new Map(Array.from(this.#nodes.all(), (node) => [node.metadata.name!, node]));
    const fitReason = fitFilter(pod);
    const affinityReason = affinityFilter(pod, {
      groups: placed.groups(),
      avoiding: placed.avoiding(),
      findNode: (name) => nodes.get(name),
      findNamespace: (name) => this.#namespaces.find(`/${name}`),
    });
    const reasons: string[] = [];
    let best: string | undefined;
    for (const [name, node] of nodes) {
      if (best !== undefined && placed.countOn(name) >= placed.countOn(best)) continue;
      const unfit = fitReason(node, placed.usageOf(name)) ?? affinityReason(node);
      if (unfit === undefined) best = name;
      else reasons.push(unfit);
    }
    return { best, reasons };
  }

  /** Why the pod must wait for one of its claims, with kube-scheduler's message. */
  #unmetClaim(pod: KubernetesObject): string | undefined {
    for (const name of claimNamesOf(pod)) {
      const claim = this.#claims.find(`${pod.metadata.namespace}/${name}`);
      if (claim === undefined) return `persistentvolumeclaim "${name}" not found`;
      if (claim.metadata.deletionTimestamp !== undefined)
        return `persistentvolumeclaim "${name}" is being deleted`;
      if (!isBound(claim)) return "pod has unbound immediate PersistentVolumeClaims";
    }
    return undefined;
  }

  /** Reports once why the pod is unschedulable. */
  async #markUnschedulable(pod: KubernetesObject, why: string): Promise<number> {
    this.#unschedulable.add(keyOf(pod));
    const message = `0/${[...this.#nodes.all()].length} nodes are available${why === "" ? "" : `: ${why}`}.`;
    const scheduled = objectsIn(pod.status, "conditions").find(
      (one) => stringIn(one, "type") === "PodScheduled",
    );
    if (stringIn(scheduled, "message") !== message) {
      const lastTransitionTime = formatTime(Date.now());
      const condition = {
        type: "PodScheduled",
        status: "False",
        reason: "Unschedulable",
        message,
        lastTransitionTime,
      };
      await this.#pods.patchStatus(pod, { conditions: [condition] });
      this.#events.write(pod, "Warning", "FailedScheduling", message);
    }
    return RETRY_MS;
  }

  #isAside(): Promise<boolean> {
    if (Date.now() - this.#lookedMs < LOOK_MS) return this.#hasScheduler;
    this.#lookedMs = Date.now();
    this.#hasScheduler = this.#isLeaseHeld();
    return this.#hasScheduler;
  }

  async #isLeaseHeld(): Promise<boolean> {
    const lease = await this.#api.call("GET", SCHEDULER_LEASE).catch(() => undefined);
    const { spec } = lease ?? {};
    const endsMs = Date.parse(stringIn(spec, "renewTime")) + 1000 * numberIn(spec, "leaseDurationSeconds");
    return stringIn(spec, "holderIdentity") !== "" && endsMs > Date.now();
  }
}

function summaryOf(reasons: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const one of reasons) counts.set(one, (counts.get(one) ?? 0) + 1);
  return [...counts]
    .map(([text, count]) => `${count} ${text}`)
    .sort()
    .join(", ");
}

function isWaiting(pod: KubernetesObject): boolean {
  const { spec } = pod;
  const isOurs = (stringIn(spec, "schedulerName") || SCHEDULER) === SCHEDULER;
  return (
    isOurs &&
    stringIn(spec, "nodeName") === "" &&
    isActive(pod) &&
    listIn(spec, "schedulingGates").length === 0
  );
}
