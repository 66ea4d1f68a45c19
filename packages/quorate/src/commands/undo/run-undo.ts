/** One undo from start to end: find the moment, plan, check, confirm, write. */
import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { findResource } from "@quorate/client/find-resource";
import type { KubernetesObject } from "@quorate/object";
import { applyPlan } from "./apply-plan.ts";
import { checkPlan } from "./check-plan.ts";
import { findObjects } from "./find-objects.ts";
import { CRDS, controllerOf } from "./kind-rules.ts";
import { makePlan, type Plan } from "./make-plan.ts";
import {
  type BackupFlags,
  historyPast,
  type Past,
  revisionBeforeDeletion,
  type Target,
  withBackupPast,
} from "./past.ts";
import { type Item, nameOf, resourceName, UndoApi } from "./undo-api.ts";
import { withinOneStore } from "./within-one-store.ts";

/** What to undo, and how to talk to the user. */
export interface UndoRequest extends BackupFlags {
  /** A resource as kubectl takes it, or `helm-release`. */
  readonly type: string;
  readonly name: string;
  readonly namespace: string;
  readonly dryRun?: boolean;
  print(line: string): void;
  /** Rejects unless the user agrees to the plan just printed. */
  confirm(): Promise<void>;
}

/** Rejects with a CodedError; only after UNDO_INCOMPLETE or a lost connection is something half done. */
export async function runUndo(client: ApiClient, request: UndoRequest): Promise<void> {
  const api = new UndoApi(client);
  const isRelease = request.type === "helm-release";
  const found = await findResource(
    client,
    isRelease ? "secrets" : request.type,
    new AbortController().signal,
  );
  await api.discover();
  const resource = api.findResource(found.root.replace(/^\/apis?\//, ""), found.kind);
  if (!resource)
    throw new CodedError("BAD_FLAGS", `${found.plural} are not stored, so nothing can be undone`);
  const namespace = resource.isNamespaced ? request.namespace : "";
  const target = { resource, namespace, name: request.name, isRelease };
  const limited = await withinOneStore(client, target, request);
  if (request.from === undefined) return undo(api, limited(historyPast(api)), target, request);
  return withBackupPast(request, (past) => undo(api, limited(past), target, request));
}

async function undo(api: UndoApi, past: Past, target: Target, request: UndoRequest): Promise<void> {
  const { toTime, toRevision, print } = request;
  const what = `${request.type}/${target.name}${target.namespace && ` in ${target.namespace}`}`;
  const given = toTime === undefined ? toRevision : await past.revisionAt(toTime, target);
  const revision = given ?? revisionBeforeDeletion(await past.changes(target), target);
  if (revision === undefined) {
    const source = request.from ? "backup" : "history";
    const older = request.from ? "for one before a gap in it, or" : "for an older one give --from, and";
    const fix = `${older} to revert a change give --to-time`;
    throw new CodedError("NO_HISTORY", `the ${source} has no deletion of ${what}: ${fix}`);
  }
  // Custom resources can be read only while their CRD exists, so missing CRDs take a round of their own.
  for (let hasWritten = false; ; hasWritten = true) {
    const found = await findObjects(api, past, target, revision);
    if (found.roots.length === 0) throw new CodedError("NO_HISTORY", `${what} did not exist at that moment`);
    for (const crd of hasWritten ? [] : found.lostCrds) {
      print(`Not searched, since its CRD is deleted: run "quorate undo crd/${crd}", then this again.`);
    }
    const reverts = (item: Item, { metadata }: KubernetesObject) => {
      if (given !== undefined) return found.roots.includes(item) || !controllerOf(item.object);
      // `helm uninstall --keep-history` only marks the release.
      return (
        target.isRelease && found.roots.includes(item) && /^uninstall/.test(metadata.labels?.["status"] ?? "")
      );
    };
    const plan = await makePlan(api, found, reverts);
    for (const warning of plan.warnings) print(warning);
    if (plan.steps.length === 0) return print(hasWritten ? "Done." : `Nothing to undo for ${what}.`);
    await checkPlan(api, plan);
    const crds = plan.steps.filter((one) => one.action === "create" && resourceName(one.resource) === CRDS);
    print(`Plan to bring back ${what} as of revision ${revision}:`);
    for (const line of renderPlan(plan)) print(line);
    if (crds.length > 0) print("The CRDs come first. A second plan then adds their custom resources.");
    if (found.hidden.length > 0)
      print(`Not searched, since you may not list them: ${found.hidden.join(", ")}.`);
    if (given !== undefined) print("Objects that were created after that moment stay.");
    if (request.dryRun) return print("Dry run: nothing was changed.");
    await request.confirm();
    const failures = await applyPlan(api, crds.length > 0 ? { ...plan, steps: crds } : plan, print);
    if (failures > 0) {
      throw new CodedError(
        "UNDO_INCOMPLETE",
        `${failures} failed: fix the cause, and run the same command again`,
      );
    }
    if (crds.length === 0) return print("Done.");
  }
}

function renderPlan({ steps, skipped, namespace }: Plan): string[] {
  const lines = steps.map((step) => {
    const notes = step.notes.length > 0 ? ` (${step.notes.join("; ")})` : "";
    return `  ${step.action.padEnd(6)} ${nameOf(step, namespace)}${notes}`;
  });
  for (const [reason, count] of skipped) lines.push(`  skip   ${count} ${reason}`);
  if (steps.some(({ action }) => action === "create")) {
    lines.push(
      "Can't come back: uids, status, events, logs, and data outside the API, as in deleted volumes.",
    );
  }
  return lines;
}
