/** How many pods the old and the new ReplicaSets of a Deployment may have, step by step. Pure. */
import { type JsonObject, type JsonValue, objectIn, stringIn } from "@quorate/object";

/** The fields of a ReplicaSet that a rollout reads. */
export interface RolloutSet {
  readonly name: string;
  /** Its desired, current and available replicas. */
  readonly wanted: number;
  readonly replicas: number;
  readonly available: number;
}

/** The new replica counts by ReplicaSet name; only those that change. */
export type RolloutStep = ReadonlyMap<string, number>;

/** Resolves an int-or-percent value; percentages are of `of`. */
export function share(value: JsonValue | undefined, of: number, roundsUp: boolean): number {
  if (typeof value === "number") return value;
  const part = (Number.parseInt(String(value ?? "25%"), 10) * of) / 100;
  return roundsUp ? Math.ceil(part) : Math.floor(part);
}

/** Whether a Deployment's strategy is Recreate. */
export function isRecreated(spec: unknown): boolean {
  return stringIn(objectIn(spec, "strategy"), "type") === "Recreate";
}

/** Resolves maxSurge and maxUnavailable; only for Recreate are they both 0. */
export function rolloutBounds(
  spec: unknown,
  replicas: number,
): { readonly surge: number; readonly missing: number } {
  if (isRecreated(spec)) return { surge: 0, missing: 0 };
  const rolling: JsonObject = objectIn(objectIn(spec, "strategy"), "rollingUpdate");
  const surge = share(rolling["maxSurge"], replicas, true);
  const missing = Math.min(share(rolling["maxUnavailable"], replicas, false), replicas);
  return { surge, missing: surge === 0 && missing === 0 ? 1 : missing };
}

/** The Recreate strategy: all old pods are deleted before the first new one is created. */
export function recreateStep(replicas: number, fresh: RolloutSet, old: readonly RolloutSet[]): RolloutStep {
  const step = new Map<string, number>();
  for (const { name, wanted } of old) if (wanted > 0) step.set(name, 0);
  const isEmpty = old.every((set) => set.replicas === 0 && set.wanted === 0);
  if (isEmpty && fresh.wanted !== replicas) step.set(fresh.name, replicas);
  return step;
}

/**
 * The RollingUpdate strategy: scales up as far as maxSurge allows, and scales old ReplicaSets down as far as
 * enough pods stay available, unavailable ones first.
 */
export function rollingStep(
  replicas: number,
  fresh: RolloutSet,
  old: readonly RolloutSet[],
  { surge, missing }: { readonly surge: number; readonly missing: number },
): RolloutStep {
  const step = new Map<string, number>();
  const total = old.reduce((sum, set) => sum + set.wanted, fresh.wanted);
  const room = replicas + surge - total;
  const wanted = Math.min(replicas, fresh.wanted + Math.max(room, 0));
  if (wanted !== fresh.wanted) step.set(fresh.name, wanted);
  const least = replicas - missing;
  let mayGo = total - least - (fresh.wanted - Math.min(fresh.available, fresh.wanted));
  const left = new Map(old.map((set) => [set.name, set.wanted]));
  for (const { name, wanted: has, available } of old) {
    const idle = Math.max(Math.min(has - available, mayGo), 0);
    left.set(name, has - idle);
    mayGo -= idle;
  }
  let serving = old.reduce((sum, set) => sum + set.available, fresh.available) - least;
  for (const { name } of old) {
    const goes = Math.max(Math.min(left.get(name)!, serving, mayGo), 0);
    left.set(name, left.get(name)! - goes);
    serving -= goes;
    mayGo -= goes;
  }
  for (const { name, wanted: has } of old) if (left.get(name) !== has) step.set(name, left.get(name)!);
  return step;
}
