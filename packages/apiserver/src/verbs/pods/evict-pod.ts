/**
 * pods/eviction: a deletion that PodDisruptionBudgets may deny. Pods that are not running are deleted at
 * once, the others only if their budget allows another disruption. The budget is decremented before the pod
 * is deleted.
 */
import {
  badRequest,
  bindNamespace,
  conflict,
  invalid,
  invalidObject,
  type JsonObject,
  type KubernetesObject,
  objectsIn,
  StatusError,
  stringIn,
  unclassified,
} from "@quorate/object";
import type { DeleteOptions, ResourceStore } from "@quorate/registry";
import type { AcceptedKind } from "../../body/decode-object.ts";
import { deleteOptionsFromBody } from "../../request/delete-options.ts";
import type { ResourceRequest } from "../../resource-request.ts";
import { PLAIN_OFFER } from "../../response/media-type.ts";
import { STAGE } from "../../timing/stage-times.ts";
import { admissionRequest, mutate, type WriteKind } from "../admit.ts";
import { readSent } from "../read-sent.ts";
import { sendSuccess } from "../send-success.ts";
import { budgetBusy, budgetsOf, letsUnhealthyGo, takeFromBudget } from "./disruption-budget.ts";
import { setPodCondition } from "./pod-condition.ts";

const EVICTION: AcceptedKind = {
  group: "policy",
  version: "v1",
  kind: "Eviction",
  olderVersions: ["v1beta1"],
};
/** Bound: attempts on conflicts with concurrent writes to a pending pod. */
const TRIES_MAX = 20;

interface Eviction {
  readonly request: ResourceRequest;
  readonly pods: ResourceStore;
  readonly options: DeleteOptions;
  readonly dryRun: boolean;
}

/** Deletes the pod, or responds with a 429 if its budget denies it. */
export async function evictPod(request: ResourceRequest): Promise<void> {
  const { api, exchange } = request;
  const media = api.representation.negotiate(exchange, PLAIN_OFFER);
  const sent = await readSent(request, EVICTION, "CreateOptions");
  const eviction = sent.object;
  bindNamespace(eviction, request.namespace);
  const readOptions = () => deleteOptionsOf(eviction, request.name);
  const dryRun = sent.options.dryRun || readOptions().dryRun;
  const write: WriteKind = { operation: "CREATE", dryRun, kind: EVICTION, options: sent.options.given };
  await mutate(request, write, eviction, undefined);
  if (eviction.metadata.name !== request.name) {
    throw badRequest("name in URL does not match name in Eviction object");
  }
  const given = readOptions();
  await api.admission.validate(admissionRequest(request, write, eviction, undefined));
  exchange.timing.enter(STAGE.store);
  const pods = api.stores.store("", "pods");
  const revision = await evict({ request, pods, options: given.options, dryRun: dryRun || given.dryRun });
  sendSuccess(request, media, revision);
}

function deleteOptionsOf(eviction: KubernetesObject, name: string): ReturnType<typeof deleteOptionsFromBody> {
  const given = (eviction.deleteOptions ?? {}) as JsonObject;
  const unsafe = "ignoreStoreReadErrorWithClusterBreakingPotential";
  if (given[unsafe] === true) {
    const why = "can not be set for pod eviction, try after removing the option";
    throw invalidObject(EVICTION, name, [invalid(`deleteOptions.${unsafe}`, true, why)]);
  }
  return deleteOptionsFromBody(given);
}

async function evict(eviction: Eviction, tries = 1): Promise<number> {
  const { request, pods } = eviction;
  const pod = (await pods.get(request.namespace, request.name)).decodeSparsely();
  if (isBeyondBudgets(pod)) {
    // A pending pod may become healthy meanwhile, a terminated one can't.
    const isOver = phaseOf(pod) !== "Pending" || pod.metadata.deletionTimestamp !== undefined;
    return remove(eviction, isOver ? undefined : pod.metadata.resourceVersion).catch((error: unknown) => {
      if (tries >= TRIES_MAX || !isOvertaken(eviction, error)) throw error;
      return evict(eviction, tries + 1);
    });
  }
  const budgets = await budgetsOf(request.api.stores, pod);
  if (budgets.length > 1) {
    throw unclassified(
      "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
    );
  }
  const budget = budgets[0];
  if (budget === undefined) return remove(eviction, undefined);
  if (letsUnhealthyGo(budget, isReady(pod))) return removeUnhealthy(eviction, budget, pod);
  await takeFromBudget(request, budget, request.name, eviction.dryRun);
  return remove(eviction, undefined);
}

/** Whether the pod became healthy meanwhile shows in its version. */
async function removeUnhealthy(
  eviction: Eviction,
  budget: KubernetesObject,
  pod: KubernetesObject,
): Promise<number> {
  try {
    return await remove(eviction, pod.metadata.resourceVersion);
  } catch (error) {
    if (!isOvertaken(eviction, error)) throw error;
    throw budgetBusy(budget.metadata.name ?? "");
  }
}

/** Whether the pod has changed meanwhile, and the client gave no resourceVersion precondition. */
function isOvertaken({ options }: Eviction, error: unknown): boolean {
  return error instanceof StatusError && error.status.code === 409 && !options.preconditions?.resourceVersion;
}

/** Sets the DisruptionTarget condition, then deletes. Resolves with the revision of the pod. */
async function remove(eviction: Eviction, resourceVersion: string | undefined): Promise<number> {
  const { request, pods, options, dryRun } = eviction;
  const { api, namespace, name } = request;
  const preconditions = { ...(resourceVersion ? { resourceVersion } : {}), ...options.preconditions };
  let version = preconditions.resourceVersion;
  if (!dryRun) {
    const change = (pod: KubernetesObject | undefined): KubernetesObject => {
      const { metadata } = pod!;
      // Safety: another pod of the name must not be marked; the deletion below rejects.
      if (preconditions.uid !== undefined && preconditions.uid !== metadata.uid) return pod!;
      if (version && version !== metadata.resourceVersion) {
        const why =
          `the ResourceVersion in the precondition (${version}) does not match ` +
          `the ResourceVersion in record (${metadata.resourceVersion})`;
        throw conflict({ group: "", resource: "Pod" }, name, `${why}. The object might have been modified`);
      }
      const status = pod!.status ?? {};
      pod!.status = status;
      setPodCondition(status, EVICTED, api.clock.wallMs());
      return pod!;
    };
    const { object } = await pods.update(namespace, name, change, request.writeContext("status", false));
    if (version) version = String(object.revision);
  }
  const context = request.writeContext("", dryRun);
  const wanted = { ...preconditions, ...(version ? { resourceVersion: version } : {}) };
  const { object } = await pods.delete(namespace, name, { ...options, preconditions: wanted }, context);
  return object.revision;
}

const UNPROTECTED_PHASES: ReadonlySet<string> = new Set(["Succeeded", "Failed", "Pending"]);
const EVICTED = {
  type: "DisruptionTarget",
  status: "True",
  reason: "EvictionByEvictionAPI",
  message: "Eviction API: evicting",
} as const;

function isBeyondBudgets(pod: KubernetesObject): boolean {
  return UNPROTECTED_PHASES.has(phaseOf(pod)) || pod.metadata.deletionTimestamp !== undefined;
}

function phaseOf(pod: KubernetesObject): string {
  return stringIn(pod.status, "phase");
}

function isReady(pod: KubernetesObject): boolean {
  return objectsIn(pod.status, "conditions").some(
    (condition) => stringIn(condition, "type") === "Ready" && stringIn(condition, "status") === "True",
  );
}
