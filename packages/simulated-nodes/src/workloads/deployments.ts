/** deployment-controller: a ReplicaSet for each revision of a Deployment, and the rollout between them. */
import type { Log } from "@quorate/base";
import {
  formatTime,
  hasField,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { controllerUid, hasCondition, type ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { hasTerminated, isActive, referenceTo, templateHash } from "./pods-of-template.ts";
import { isRecreated, type RolloutSet, recreateStep, rollingStep, rolloutBounds } from "./rollout.ts";

const HASH_LABEL = "pod-template-hash";
const REVISION = "deployment.kubernetes.io/revision";
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
const OWN_ANNOTATIONS = "deployment.kubernetes.io/";
const DEADLINE_SECONDS = 600;
const FAILURE = "ReplicaFailure";
const PAUSED = {
  type: "Progressing",
  status: "Unknown",
  reason: "DeploymentPaused",
  message: "Deployment is paused",
};

/** The controller; it runs until it is stopped. */
export function deploymentController(
  deployments: ObjectCache,
  sets: ObjectCache,
  pods: ObjectCache,
  log: Log,
): OwnerController {
  const controller = new OwnerController({
    name: "deployment-controller",
    kind: "Deployment",
    log,
    owners: deployments,
    owned: [sets],
    adopts: true,
    sync: (deployment) => new Rollout(deployment, deployments, sets, pods).run(),
  });
  // The end of a terminating pod does not show in its ReplicaSet's status.
  pods.onChange((pod) => {
    const set = isActive(pod) ? undefined : sets.findByUid(controllerUid(pod));
    const deployment = set && deployments.findByUid(controllerUid(set));
    if (deployment && isRecreated(deployment.spec)) controller.addAll([deployment]);
  });
  return controller;
}

function plainTemplate(set: KubernetesObject): JsonObject {
  const template = structuredClone(objectIn(set.spec, "template"));
  delete objectIn(objectIn(template, "metadata"), "labels")[HASH_LABEL];
  return template;
}

function revisionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.annotations?.[REVISION] ?? 0);
}

/** One reconcile of one Deployment. */
class Rollout {
  readonly #deployment: KubernetesObject;
  readonly #deployments: ObjectCache;
  readonly #sets: ObjectCache;
  readonly #pods: ObjectCache;
  readonly #replicas: number;

  constructor(deployment: KubernetesObject, deployments: ObjectCache, sets: ObjectCache, pods: ObjectCache) {
    this.#pods = pods;
    this.#deployment = deployment;
    this.#deployments = deployments;
    this.#sets = sets;
    this.#replicas = hasField(deployment.spec, "replicas") ? numberIn(deployment.spec, "replicas") : 1;
  }

  async run(): Promise<number | undefined> {
    const { spec } = this.#deployment;
    const found = this.#current();
    if (found === undefined && !isTrueIn(spec, "paused")) await this.#create();
    const current = this.#current();
    if (current === undefined) await this.#scalePaused();
    else {
      await this.#numberRevision(current);
      const old = this.#all().filter((set) => set !== this.#current());
      const sets = [this.#asRolloutSet(this.#current()!), old.map((set) => this.#asRolloutSet(set))] as const;
      const step = isRecreated(spec)
        ? recreateStep(this.#replicas, ...sets)
        : rollingStep(this.#replicas, ...sets, rolloutBounds(spec, this.#replicas));
      const isHeld = isTrueIn(spec, "paused") && old.some((set) => numberIn(set.spec, "replicas") > 0);
      if (!isHeld) {
        for (const set of this.#all()) {
          const replicas = step.get(set.metadata.name!);
          if (replicas !== undefined) await this.#sets.patch(set, { spec: { replicas } });
        }
      }
      await this.#forgetOld(old);
    }
    return this.#writeStatus();
  }

  /** For Recreate, terminating pods count too. */
  #asRolloutSet({ metadata, spec, status }: KubernetesObject): RolloutSet {
    const pods = isRecreated(this.#deployment.spec) ? this.#pods.ownedBy(metadata.uid!) : [];
    return {
      name: metadata.name!,
      wanted: numberIn(spec, "replicas"),
      replicas: Math.max(numberIn(status, "replicas"), pods.filter((pod) => !hasTerminated(pod)).length),
      available: numberIn(status, "availableReplicas"),
    };
  }

  #all(): KubernetesObject[] {
    return this.#sets.ownedBy(this.#deployment.metadata.uid!);
  }

  /** The ReplicaSet of the current template; the oldest if several match. */
  #current(): KubernetesObject | undefined {
    const template = objectIn(this.#deployment.spec, "template");
    const equal = this.#all().filter((set) => jsonEqual(plainTemplate(set), template));
    return equal.sort(
      (a, b) => Date.parse(a.metadata.creationTimestamp!) - Date.parse(b.metadata.creationTimestamp!),
    )[0];
  }

  async #create(): Promise<void> {
    const { metadata, spec } = this.#deployment;
    const template = structuredClone(objectIn(spec, "template"));
    const hash = templateHash(template);
    const labels = { ...objectIn(objectIn(template, "metadata"), "labels"), [HASH_LABEL]: hash };
    template["metadata"] = { ...objectIn(template, "metadata"), labels };
    const selector = objectIn(spec, "selector");
    const matchLabels = { ...objectIn(selector, "matchLabels"), [HASH_LABEL]: hash };
    await this.#sets.create({
      kind: "ReplicaSet",
      apiVersion: "apps/v1",
      metadata: {
        name: `${metadata.name}-${hash}`,
        namespace: metadata.namespace,
        labels,
        annotations: this.#annotations(String(this.#newestRevision() + 1)),
        ownerReferences: [referenceTo(this.#deployment)],
      },
      spec: {
        replicas: 0,
        minReadySeconds: numberIn(spec, "minReadySeconds"),
        selector: { ...selector, matchLabels },
        template,
      },
    } as unknown as KubernetesObject);
  }

  /** The current ReplicaSet has the Deployment's annotations, such as `kubernetes.io/change-cause`. */
  #annotations(revision: string): Record<string, string> {
    const { metadata, spec } = this.#deployment;
    const copied = Object.entries(metadata.annotations ?? {}).filter(
      ([key]) => key !== LAST_APPLIED && !key.startsWith(OWN_ANNOTATIONS),
    );
    return {
      ...Object.fromEntries(copied),
      [REVISION]: revision,
      [`${OWN_ANNOTATIONS}desired-replicas`]: String(this.#replicas),
      [`${OWN_ANNOTATIONS}max-replicas`]: String(this.#replicas + rolloutBounds(spec, this.#replicas).surge),
    };
  }

  /** A paused Deployment whose template has changed still scales, unless it was paused in a rollout. */
  async #scalePaused(): Promise<void> {
    const all = this.#all().sort((a, b) => revisionOf(b) - revisionOf(a));
    const active = all.filter((set) => numberIn(set.spec, "replicas") > 0);
    const set = active[0] ?? all[0];
    if (set === undefined || active.length > 1 || numberIn(set.spec, "replicas") === this.#replicas) return;
    await this.#sets.patch(set, { spec: { replicas: this.#replicas } });
  }

  #newestRevision(): number {
    return Math.max(0, ...this.#all().map(revisionOf));
  }

  /** A template that is rolled back to gets the newest revision. */
  async #numberRevision(current: KubernetesObject): Promise<void> {
    const newest = this.#newestRevision();
    const isNewest = this.#all().every((set) => set === current || revisionOf(set) < revisionOf(current));
    const revision = String(isNewest ? newest : newest + 1);
    const annotations = this.#annotations(revision);
    const minReadySeconds = numberIn(this.#deployment.spec, "minReadySeconds");
    const isCurrent =
      Object.entries(annotations).every(([key, value]) => current.metadata.annotations?.[key] === value) &&
      numberIn(current.spec, "minReadySeconds") === minReadySeconds;
    if (!isCurrent) await this.#sets.patch(current, { metadata: { annotations }, spec: { minReadySeconds } });
    if (this.#deployment.metadata.annotations?.[REVISION] !== revision) {
      await this.#deployments.annotate(this.#deployment, { [REVISION]: revision });
    }
  }

  async #forgetOld(old: readonly KubernetesObject[]): Promise<void> {
    const { spec } = this.#deployment;
    const kept = hasField(spec, "revisionHistoryLimit") ? numberIn(spec, "revisionHistoryLimit") : 10;
    const empty = old.filter(
      (set) => numberIn(set.spec, "replicas") === 0 && this.#asRolloutSet(set).replicas === 0,
    );
    empty.sort((a, b) => revisionOf(a) - revisionOf(b));
    for (const set of empty.slice(0, Math.max(empty.length - kept, 0))) await this.#sets.delete(set);
  }

  async #writeStatus(): Promise<number | undefined> {
    const { spec, status, metadata } = this.#deployment;
    const sum = (name: string, sets = this.#all()) =>
      sets.reduce((total, set) => total + numberIn(set.status, name), 0);
    const current = this.#current();
    const available = sum("availableReplicas");
    const updated = current === undefined ? 0 : numberIn(current.status, "replicas");
    const replicas = sum("replicas");
    const wanted = this.#all().reduce((total, set) => total + numberIn(set.spec, "replicas"), 0);
    const isPaused = isTrueIn(spec, "paused");
    const least = this.#replicas - rolloutBounds(spec, this.#replicas).missing;
    const before = objectsIn(status, "conditions").find((one) => stringIn(one, "type") === "Progressing");
    const name = current?.metadata.name ?? "";
    const progressed = `ReplicaSet "${name}" has successfully progressed.`;
    // Scaling, or a pod that fails later, does not begin another rollout.
    const wasComplete = stringIn(before, "message") === progressed;
    const isComplete =
      replicas === updated && (wasComplete || (updated === this.#replicas && available === updated));
    const counts = {
      replicas,
      updatedReplicas: updated,
      readyReplicas: sum("readyReplicas"),
      availableReplicas: available,
      unavailableReplicas: Math.max(wanted - available, 0),
      observedGeneration: numberIn(metadata, "generation"),
    };
    const isMoving = Object.entries(counts).some(([name, value]) => numberIn(status, name) !== value);
    const deadlineMs = 1000 * (numberIn(spec, "progressDeadlineSeconds") || DEADLINE_SECONDS);
    const leftMs = Date.parse(stringIn(before, "lastUpdateTime")) + deadlineMs - Date.now();
    const isLate = !isComplete && !isMoving && !isPaused && leftMs <= 0;
    const failure = this.#all().flatMap((set) => objectsIn(set.status, "conditions"))[0];
    const conditions = [
      available >= least
        ? condition("Available", true, "MinimumReplicasAvailable", "Deployment has minimum availability.")
        : condition(
            "Available",
            false,
            "MinimumReplicasUnavailable",
            "Deployment does not have minimum availability.",
          ),
      ...(failure
        ? [condition(FAILURE, true, stringIn(failure, "reason"), stringIn(failure, "message"))]
        : []),
      isPaused
        ? PAUSED
        : isComplete
          ? condition("Progressing", true, "NewReplicaSetAvailable", progressed)
          : isLate
            ? condition(
                "Progressing",
                false,
                "ProgressDeadlineExceeded",
                `ReplicaSet "${name}" has timed out progressing.`,
              )
            : condition("Progressing", true, "ReplicaSetUpdated", `ReplicaSet "${name}" is progressing.`),
    ];
    const changed = conditions.filter((one) => !isUpToDate(status, one));
    const isRecovered = failure === undefined && hasCondition(this.#deployment, FAILURE);
    if (isMoving || isRecovered || changed.length > 0) {
      const isRenewed = isMoving && !isComplete;
      const told = conditions.filter(
        (one) => changed.includes(one) || (isRenewed && one.type === "Progressing"),
      );
      await this.#deployments.patchStatus(this.#deployment, {
        ...counts,
        conditions: [
          ...told.map((one) => withTimes(status, one)),
          ...(isRecovered ? [{ type: FAILURE, $patch: "delete" }] : []),
        ],
      });
    }
    return isComplete || isLate || isPaused || Number.isNaN(leftMs) ? undefined : Math.max(leftMs, 0) + 1000;
  }
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

function condition(type: string, holds: boolean, reason: string, message: string): Condition {
  return { type, status: holds ? "True" : "False", reason, message };
}

function isUpToDate(status: unknown, wanted: Condition): boolean {
  return objectsIn(status, "conditions").some((one) =>
    Object.entries(wanted).every(([name, value]) => stringIn(one, name) === value),
  );
}

function withTimes(status: unknown, wanted: Condition): object {
  const now = formatTime(Date.now());
  const before = objectsIn(status, "conditions").find((one) => stringIn(one, "type") === wanted.type);
  const isSame = stringIn(before, "status") === wanted.status;
  const lastTransitionTime = isSame ? stringIn(before, "lastTransitionTime") : now;
  return { ...wanted, lastUpdateTime: now, lastTransitionTime };
}
