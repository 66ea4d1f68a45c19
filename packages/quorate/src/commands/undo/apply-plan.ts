/**
 * Writes a plan, step by step.
 *
 * Safety: no object is ever written with a reference to an owner that does not exist, since the garbage
 * collector would delete it at once.
 */
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, hasCode } from "@quorate/base";
import type { ApiResponse } from "@quorate/client/api-client";
import { type KubernetesObject, type OwnerReference, objectIn, objectsIn, stringIn } from "@quorate/object";
import { listPages } from "../list-pages.ts";
import { resourceOfCrd } from "./find-objects.ts";
import { CRDS, controllerOf, dropTakenAddresses } from "./kind-rules.ts";
import type { Plan, Step } from "./make-plan.ts";
import { collectionOf, MANAGER, nameOf, pathOf, resourceName, type UndoApi } from "./undo-api.ts";

/** Bound: waits for a CRD to be served, and retries of a patch that conflicts with a controller's write. */
const ATTEMPTS_MAX = 300;
const POLL_MS = 100;
/** To the second, as in a creationTimestamp. */
const STARTED_AT = new Date().toISOString().replace(/\.\d+Z$/, "Z");

/** Creates or reverts a step's object. A Service whose addresses are taken gets new ones. */
export async function send(api: UndoApi, step: Step, isDryRun: boolean): Promise<ApiResponse> {
  const { action, resource, object } = step;
  if (action !== "create") return api.write("PUT", pathOf(step), object, isDryRun);
  for (;;) {
    const collection = collectionOf(resource, object.metadata.namespace, object.apiVersion);
    const response = await api.write("POST", collection, object, isDryRun);
    const note = response.status === 422 && dropTakenAddresses(step, stringIn(response.body, "message"));
    if (!note) return response;
    step.notes.push(note);
  }
}

function required({ status, body }: ApiResponse): KubernetesObject {
  if (status < 300) return body as unknown as KubernetesObject;
  throw new CodedError("API_REFUSED", stringIn(body, "message"));
}

function ownersOf({ past }: Step, { uids }: Plan): OwnerReference[] {
  return (past.metadata.ownerReferences ?? []).flatMap((owner) => {
    const uid = uids.get(owner.uid);
    return uid ? [{ ...owner, uid }] : [];
  });
}

/** Resolves with the number of steps that failed; the others are done nevertheless. */
export async function applyPlan(api: UndoApi, plan: Plan, report: (line: string) => void): Promise<number> {
  const failed = new Set<string | undefined>();
  const replaced = new Map<string, Promise<boolean>>();
  const written: Step[] = [];
  const attempt = (step: Step, work: () => Promise<void>) =>
    work().catch((error: unknown) => {
      if (!hasCode(error, "API_REFUSED")) throw error;
      failed.add(step.past.metadata.uid);
      report(`${nameOf(step, plan.namespace)} FAILED: ${error.message}`);
    });
  for (const step of plan.steps) {
    await attempt(step, async () => {
      if (step.past.metadata.ownerReferences?.some(({ uid }) => failed.has(uid))) {
        throw new CodedError("API_REFUSED", "its owner could not be restored");
      }
      const known = step.notes.length;
      const name = nameOf(step, plan.namespace);
      if (step.action === "create") {
        step.object.metadata.ownerReferences = ownersOf(step, plan);
        if (await isReplaced(api, step, replaced)) return report(`${name} has been replaced`);
        if (!(await create(api, step, plan))) report(`${name} was created by its controller`);
        else report([`${name} created`, ...step.notes.slice(known)].join("; "));
      } else if (step.action === "revert") {
        required(await send(api, step, false));
        report(`${name} reverted`);
      }
      written.push(step);
    });
  }
  // Only now are the uids of all owners known: of those in a cycle, and of claims and Secrets.
  for (const step of written) await attempt(step, () => mend(api, step, plan));
  return failed.size;
}

/** Whether the controller has already created objects with other generated names in place of this one. */
function isReplaced(api: UndoApi, step: Step, cache: Map<string, Promise<boolean>>): Promise<boolean> {
  const { generateName, namespace } = step.object.metadata;
  const owner = controllerOf(step.object);
  if (!generateName || !owner) return Promise.resolve(false);
  const collection = collectionOf(step.resource, namespace);
  const search = async () => {
    for await (const one of listPages(api.client, collection)) {
      const isOurs = one.metadata.managedFields?.some(({ manager }) => manager === MANAGER);
      const isSibling = one.metadata.generateName === generateName && controllerOf(one)?.uid === owner.uid;
      if (isSibling && !isOurs && (one.metadata.creationTimestamp ?? "") >= STARTED_AT) return true;
    }
    return false;
  };
  const key = `${collection} ${owner.uid} ${generateName}`;
  if (!cache.has(key)) cache.set(key, search());
  return cache.get(key)!;
}

/** False if a controller was quicker. */
async function create(api: UndoApi, step: Step, { uids }: Plan): Promise<boolean> {
  if (step.volume) {
    const { path, resourceVersion } = step.volume;
    const claimRef = { uid: null, resourceVersion: null };
    required(await api.write("PATCH", path, { metadata: { resourceVersion }, spec: { claimRef } }));
  }
  const response = await send(api, step, false);
  const exists = response.status === 409;
  const object = required(exists ? await api.client.request({ path: pathOf(step) }) : response);
  uids.set(step.past.metadata.uid ?? "", object.metadata.uid);
  const name = resourceName(step.resource);
  // The controller's default account lacks what was added to it, such as imagePullSecrets.
  if (exists && name === "serviceaccounts") required(await api.write("PATCH", pathOf(step), step.object));
  for (let polls = 1; name === CRDS; polls++) {
    await api.discover();
    if (api.resources.some((one) => resourceName(one) === resourceName(resourceOfCrd(step)))) break;
    if (polls === ATTEMPTS_MAX) throw new CodedError("API_REFUSED", "it is not established");
    await delay(POLL_MS);
  }
  return !exists;
}

/**
 * Sets the owner references, and gives the fields back to their managers: otherwise the next server-side
 * apply, such as Helm's, would conflict with undo.
 */
async function mend(api: UndoApi, step: Step, plan: Plan): Promise<void> {
  const restored = ownersOf(step, plan);
  for (let attempt = 1; ; attempt++) {
    const { metadata } = required(await api.client.request({ path: pathOf(step) }));
    const others = (metadata.ownerReferences ?? []).filter(
      (one) => !restored.some(({ kind, name }) => kind === one.kind && name === one.name),
    );
    const managers = (step.past.metadata.managedFields ?? []).filter(
      (entry) => stringIn(entry, "subresource") !== "status" && entry.manager !== MANAGER,
    );
    const patch = {
      resourceVersion: metadata.resourceVersion,
      ownerReferences: [...others, ...restored],
    };
    // Two writes, since the first makes undo the manager of the references.
    let response = await api.write("PATCH", pathOf(step), { metadata: patch });
    if (response.status === 409 && attempt < ATTEMPTS_MAX) continue;
    const now = objectsIn(objectIn(required(response), "metadata"), "managedFields");
    if (!now.some(({ manager }) => manager === MANAGER)) return;
    const managedFields = managers.length > 0 ? managers : [{}];
    response = await api.write("PATCH", pathOf(step), { metadata: { managedFields } });
    required(response);
    return;
  }
}
