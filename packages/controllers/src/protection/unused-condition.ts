/**
 * The condition `Unused` of bound claims: true unless a pod that has not terminated names the claim.
 *
 * Deviation: it is added only to claims that a volume binder has bound. Suites written for envtest set the
 * phase themselves, and their next update would conflict.
 */
import { messageOf } from "@quorate/base";
import { WorkQueue } from "@quorate/client/work-queue";
import { formatTime, type JsonObject, jsonEqual, objectIn, objectsIn, setCondition } from "@quorate/object";
import {
  ObjectInformer,
  perRevision,
  type ResourceStore,
  type StoredObject,
  timeSliced,
} from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject } from "../write-as-server.ts";
import { claimsNamedBy, isClaimOf, type NamedClaim } from "./pod-claims.ts";

const UNUSED = "Unused";
const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
const IN_USE = { status: "False", reason: "PodUsingPVC", message: "A pod is currently referencing this PVC" };
const NOT_IN_USE = {
  status: "True",
  reason: "NoPodsUsingPVC",
  message: "No pods are currently referencing this PVC",
};
const CONTAINER_STATUSES = ["initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"];
/** Namespaces at a time. */
const CONCURRENCY = 5;
/** Bound: a sync visits all pods and claims of its namespace, so the changes of a large one gather first. */
const GATHER = { fromObjects: 500, msPerObject: 0.1, msMax: 5_000 } as const;

/** Part of persistentvolumeclaim-protection-controller. */
export class UnusedCondition implements Controller {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #claims: ResourceStore;
  readonly #pods: ResourceStore;
  /** The claims that get the condition, by namespace and name. Pods of other namespaces are not read. */
  readonly #tracked = new Map<string, Map<string, StoredObject>>();
  /** How many objects the last sync of each of these namespaces visited. */
  readonly #sizes = new Map<string, number>();
  #informers: readonly ObjectInformer[] = [];
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext, name: string) {
    this.name = name;
    this.#context = context;
    this.#claims = context.stores.store("", "persistentvolumeclaims");
    this.#pods = context.stores.store("", "pods");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      clock,
      concurrency: CONCURRENCY,
      run: (namespace) => this.#sync(namespace),
      failed: (namespace, why) =>
        log("warn", `${this.name} could not set a condition yet`, { namespace, why }),
    });
    this.#queue = queue;
    const claims = new ObjectInformer(
      { store: this.#claims, clock, log },
      {
        seen: (claim) => {
          if (!isTracked(claim)) return this.#forget(claim);
          const { namespace, name } = claim;
          this.#tracked.set(namespace, (this.#tracked.get(namespace) ?? new Map()).set(name, claim));
          // A cluster without such claims is spared one more watcher of all pods.
          pods.start();
          this.#enqueue(namespace);
        },
        gone: (claim) => this.#forget(claim),
        restarted: () => this.#tracked.clear(),
      },
    );
    const changed = (pod: StoredObject, previous?: StoredObject) => {
      if (!this.#tracked.has(pod.namespace)) return;
      const before = previous ? activeClaimsOf(previous) : [];
      if (!jsonEqual(activeClaimsOf(pod), before)) this.#enqueue(pod.namespace);
    };
    const restarted = () => {
      for (const namespace of this.#tracked.keys()) queue.add(namespace);
    };
    const gone = (pod: StoredObject) => {
      // Its last state may be a terminated one that was not delivered before.
      if (this.#tracked.has(pod.namespace) && claimsNamedBy(pod).length > 0) this.#enqueue(pod.namespace);
    };
    const pods = new ObjectInformer({ store: this.#pods, clock, log }, { seen: changed, gone, restarted });
    this.#informers = [claims, pods];
    claims.start();
  }

  async stop(): Promise<void> {
    for (const informer of this.#informers) informer.stop();
    const queue = this.#queue;
    this.#queue = undefined;
    await queue?.stop();
    this.#tracked.clear();
    this.#sizes.clear();
  }

  #enqueue(namespace: string): void {
    const size = this.#sizes.get(namespace) ?? 0;
    if (size < GATHER.fromObjects) this.#queue?.add(namespace);
    else this.#queue?.addAfter(namespace, Math.min(size * GATHER.msPerObject, GATHER.msMax));
  }

  #forget({ namespace, name }: StoredObject): void {
    const claims = this.#tracked.get(namespace);
    if (!claims?.delete(name) || claims.size > 0) return;
    this.#tracked.delete(namespace);
    this.#sizes.delete(namespace);
  }

  /** Rejects after all claims have had their turn if one has failed. */
  async #sync(namespace: string): Promise<undefined> {
    // Safety: taken before the pods are read, so that no claim is judged by pods that are older than it is.
    const claims = [...(this.#tracked.get(namespace)?.values() ?? [])];
    if (claims.length === 0) return undefined;
    const used = await this.#findUsed(namespace, new Map(claims.map((claim) => [claim.name, claim])));
    let failure: string | undefined;
    for await (const claim of timeSliced(claims)) {
      if (!this.#queue) break;
      const wanted = used.has(claim.name) ? IN_USE : NOT_IN_USE;
      if (statusOf(claim) === wanted.status) continue;
      await this.#write(claim, wanted).catch((error: unknown) => {
        failure ??= `${claim.name}: ${messageOf(error)}`;
      });
    }
    if (failure) throw new Error(failure);
    return undefined;
  }

  async #findUsed(namespace: string, claims: ReadonlyMap<string, StoredObject>): Promise<Set<string>> {
    const used = new Set<string>();
    const { items } = await this.#pods.list({ namespace });
    if (this.#tracked.has(namespace)) this.#sizes.set(namespace, items.length + claims.size);
    for await (const pod of timeSliced(items)) {
      for (const { name, isEphemeral } of activeClaimsOf(pod)) {
        const claim = claims.get(name);
        if (claim && (!isEphemeral || isClaimOf(pod, claim.metadataValue("ownerReferences")))) used.add(name);
      }
    }
    return used;
  }

  async #write(claim: StoredObject, wanted: typeof IN_USE): Promise<void> {
    const { clock } = this.#context;
    await changeObject(this.#claims, clock, {
      namespace: claim.namespace,
      name: claim.name,
      uid: claim.metadataValue("uid")!,
      subresource: "status",
      manager: this.name,
      change: (current) => {
        const known = objectsIn(current.status, "conditions").find(({ type }) => type === UNUSED);
        if (known?.status === wanted.status) return false;
        const times = { lastProbeTime: null, lastTransitionTime: formatTime(clock.wallMs()) };
        current.status = { ...current.status };
        setCondition(current.status, { type: UNUSED, ...wanted, ...times });
        return true;
      },
    });
  }
}

/** "" if the claim lacks the condition. */
const statusOf = perRevision((claim): string => {
  const conditions = (claim.valueAt("status.conditions") ?? []) as JsonObject[];
  return String(conditions.find(({ type }) => type === UNUSED)?.status ?? "");
});

function isTracked(claim: StoredObject): boolean {
  if (claim.metadataValue("deletionTimestamp") || claim.valueAt("status.phase") !== "Bound") return false;
  return claim.metadataValue("annotations")?.[BIND_COMPLETED] !== undefined || statusOf(claim) !== "";
}

/** Unscheduled pods count, unlike for the claim's deletion. */
const activeClaimsOf = perRevision((pod): readonly NamedClaim[] => {
  const claims = claimsNamedBy(pod);
  return claims.length > 0 && hasTerminated(pod) ? [] : claims;
});

function hasTerminated(pod: StoredObject): boolean {
  const phase = pod.valueAt("status.phase");
  if (phase === "Succeeded" || phase === "Failed") return true;
  if (!pod.metadataValue("deletionTimestamp")) return false;
  const status = pod.valueAt("status");
  return CONTAINER_STATUSES.flatMap((field) => objectsIn(status, field)).every((container) => {
    const state = objectIn(container, "state");
    return state?.terminated !== undefined || state?.waiting !== undefined;
  });
}
