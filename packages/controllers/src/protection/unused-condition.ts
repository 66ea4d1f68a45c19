/**
 * The condition `Unused` of bound claims: true unless a pod that has not terminated names the claim.
 *
 * Deviation: it is added only to claims that a volume binder has bound. Suites written for envtest set the
 * phase themselves, and their next update would conflict.
 */
import { formatTime, type JsonObject, objectIn, objectsIn, setCondition } from "@quorate/object";
import { ObjectInformer, type ResourceStore, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { NamespaceQueue } from "./namespace-queue.ts";
import { claimVolumesOf, useOfClaim } from "./pod-claims.ts";
import { UseCounts } from "./use-counts.ts";

const UNUSED = "Unused";
const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
const IN_USE = { status: "False", reason: "PodUsingPVC", message: "A pod is currently referencing this PVC" };
const NOT_IN_USE = {
  status: "True",
  reason: "NoPodsUsingPVC",
  message: "No pods are currently referencing this PVC",
};
const CONTAINER_STATUSES = ["initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"];

/** Part of persistentvolumeclaim-protection-controller. */
export class UnusedCondition implements Controller {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #claims: ResourceStore;
  /** The `namespace/name` of the claims that get the condition. */
  readonly #tracked = new Set<string>();
  #informer: ObjectInformer | undefined;
  #counts: UseCounts | undefined;
  #queue: NamespaceQueue | undefined;

  constructor(context: ControllerContext, name: string) {
    this.name = name;
    this.#context = context;
    this.#claims = context.stores.store("", "persistentvolumeclaims");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new NamespaceQueue({
      clock,
      run: (namespace, name) => this.#sync(counts, namespace, name),
      failed: (namespace, why) =>
        log("warn", `${this.name} could not set a condition yet`, { namespace, why }),
    });
    const counts: UseCounts = new UseCounts(
      this.#context,
      { resource: "pods", usesOf: activeClaimsOf },
      { keys: this.#tracked, queue },
    );
    const forget = (claim: StoredObject) => void this.#tracked.delete(keyOf(claim));
    this.#informer = new ObjectInformer(
      { store: this.#claims, clock, log },
      {
        seen: (claim) => {
          if (!isTracked(claim)) return forget(claim);
          this.#tracked.add(keyOf(claim));
          queue.add(claim.namespace, claim.name);
        },
        gone: forget,
        restarted: () => this.#tracked.clear(),
      },
    );
    this.#queue = queue;
    this.#counts = counts;
    this.#informer.start();
  }

  async stop(): Promise<void> {
    this.#informer?.stop();
    this.#counts?.stop();
    await this.#queue?.stop();
    this.#counts = undefined;
    this.#tracked.clear();
  }

  async #sync(counts: UseCounts, namespace: string, name: string): Promise<void> {
    const claim = await findObject(this.#claims, namespace, name, true);
    if (!claim || !isTracked(claim)) return;
    const conditionFor = (isUsed: boolean) => (isUsed ? IN_USE : NOT_IN_USE);
    if (conditionFor(await counts.isUsedInCache(claim)).status === statusOf(claim)) return;
    // Safety: the pods may be in another store, and no claim is changed for pods that are older than it is.
    await this.#write(claim, conditionFor(await counts.isUsed(claim)));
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

function keyOf({ namespace, name }: StoredObject): string {
  return [namespace, name].join("/");
}

/** "" if the claim lacks the condition. */
function statusOf(claim: StoredObject): string {
  const conditions = (claim.valueAt("status.conditions") ?? []) as JsonObject[];
  return String(conditions.find(({ type }) => type === UNUSED)?.status ?? "");
}

function isTracked(claim: StoredObject): boolean {
  if (claim.metadataValue("deletionTimestamp") || claim.valueAt("status.phase") !== "Bound") return false;
  return claim.metadataValue("annotations")?.[BIND_COMPLETED] !== undefined || statusOf(claim) !== "";
}

/** Unscheduled pods count, unlike for the claim's deletion. */
function activeClaimsOf(pod: StoredObject): string[] {
  const volumes = claimVolumesOf(pod);
  return volumes.length === 0 || hasTerminated(pod) ? [] : volumes.map((one) => useOfClaim(pod, one));
}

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
