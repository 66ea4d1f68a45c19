/** Finds a pod's PodDisruptionBudgets, and decrements their allowed disruptions. */
import {
  forbiddenAccess,
  type JsonObject,
  type KubernetesObject,
  LabelSelector,
  type LabelSelectorSpec,
  labelSelectorFrom,
  numberIn,
  objectIn,
  objectsIn,
  setCondition,
  stringIn,
  tooManyRequests,
} from "@quorate/object";
import { type ObjectStores, perRevision } from "@quorate/registry";
import type { ResourceRequest } from "../../resource-request.ts";
import { updateStatusAsServer } from "../update-status-as-server.ts";

/** Bound: evicted pods that a budget's controller has not confirmed yet. */
const DISRUPTED_PODS_MAX = 2000;
const BUDGETS = { group: "policy", resource: "poddisruptionbudgets" };

/** Each eviction tests all budgets of its namespace. One with an invalid selector protects nothing. */
const selectorOf = perRevision((budget): LabelSelector => {
  const spec = budget.valueAt("spec.selector") as LabelSelectorSpec | undefined;
  try {
    return labelSelectorFrom(spec);
  } catch {
    return LabelSelector.nothing;
  }
});

/** The budgets that select a pod. */
export async function budgetsOf(stores: ObjectStores, pod: KubernetesObject): Promise<KubernetesObject[]> {
  const namespace = pod.metadata.namespace ?? "";
  const { items } = await stores.store(BUDGETS.group, BUDGETS.resource).list({ namespace });
  return items.filter((item) => selectorOf(item).matches(pod.metadata.labels)).map((item) => item.decode());
}

/** Whether a pod that is not ready may be evicted without counting as a disruption. */
export function letsUnhealthyGo(budget: KubernetesObject, isReady: boolean): boolean {
  if (isReady) return false;
  if (stringIn(budget.spec, "unhealthyPodEvictionPolicy") === "AlwaysAllow") return true;
  const desired = numberIn(budget.status, "desiredHealthy");
  return desired > 0 && numberIn(budget.status, "currentHealthy") >= desired;
}

/** Throws a 429 or 403 where the budget allows no disruption now, or what admission says of the write. */
export async function takeFromBudget(
  { api }: ResourceRequest,
  listed: KubernetesObject,
  podName: string,
  dryRun: boolean,
): Promise<void> {
  const hasCause = api.schema.gates.hasChange("BudgetCauseInForbidden");
  if (dryRun) return requireAllowance(listed, hasCause);
  const store = api.stores.store(BUDGETS.group, BUDGETS.resource);
  await updateStatusAsServer(api, store, listed.metadata, (budget, now) => {
    requireAllowance(budget, hasCause);
    budget.status ??= {};
    const { status } = budget;
    const left = numberIn(status, "disruptionsAllowed") - 1;
    status.disruptionsAllowed = left;
    if (left === 0) markUsedUp(status, now);
    status.disruptedPods = { ...objectIn(status, "disruptedPods"), [podName]: now };
  });
}

function markUsedUp(status: JsonObject, now: string): void {
  setCondition(status, {
    type: "DisruptionAllowed",
    status: "False",
    observedGeneration: status.observedGeneration,
    lastTransitionTime: now,
    reason: "InsufficientPods",
    message: "",
  });
}

function requireAllowance({ metadata, status }: KubernetesObject, hasCause: boolean): void {
  const name = metadata.name ?? "";
  if (numberIn(status, "observedGeneration") < (metadata.generation ?? 0)) throw budgetBusy(name);
  const allowed = numberIn(status, "disruptionsAllowed");
  if (allowed < 0) throw forbidden(name, hasCause, "pdb disruptions allowed is negative");
  if (Object.keys(objectIn(status, "disruptedPods")).length > DISRUPTED_PODS_MAX) {
    const why = "DisruptedPods map too big - too many evictions not confirmed by PDB controller";
    throw forbidden(name, hasCause, why, "too many pending evictions not confirmed by PDB controller");
  }
  if (allowed > 0) return;
  throw budgetViolation(noneAllowed(name, status), 0);
}

function noneAllowed(name: string, status: JsonObject | undefined): string {
  const head = `The disruption budget ${name} does not allow evicting pods currently`;
  const condition = objectsIn(status, "conditions").find(
    (item) => stringIn(item, "type") === "DisruptionAllowed",
  );
  const message = stringIn(condition, "status") === "False" ? stringIn(condition, "message") : "";
  const reason = stringIn(condition, "reason");
  if (message !== "" && reason === "SyncFailed") return `${head} because it failed sync: ${message}`;
  const desired = numberIn(status, "desiredHealthy");
  const current = numberIn(status, "currentHealthy");
  if (current <= desired) {
    return `The disruption budget ${name} needs ${desired} healthy pods and has ${current} currently`;
  }
  return message === "" ? head : `${head} (${reason}): ${message}`;
}

function forbidden(name: string, hasCause: boolean, why: string, cause = why): Error {
  const error = forbiddenAccess({ group: "policy", resource: "poddisruptionbudget" }, name, why);
  const message = `The disruption budget ${name} does not allow evicting pods currently: ${cause}`;
  if (hasCause) error.status.details!.causes = [{ reason: "DisruptionBudget", message }];
  return error;
}

/** 429 of a budget whose state is not known yet. */
export function budgetBusy(name: string): Error {
  return budgetViolation(`The disruption budget ${name} is still being processed by the server.`, 10);
}

/** 429 with the cause that clients look for. */
function budgetViolation(message: string, retryAfterSeconds: number): Error {
  const error = tooManyRequests(
    "Cannot evict pod as it would violate the pod's disruption budget.",
    retryAfterSeconds,
  );
  error.status.details = { ...error.status.details, causes: [{ reason: "DisruptionBudget", message }] };
  return error;
}
