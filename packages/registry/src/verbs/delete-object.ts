/**
 * DELETE: checks preconditions, then has one of three outcomes. The object is removed at once; it gets a
 * deletionTimestamp because a finalizer or a grace period holds it; or nothing happens because it is already
 * terminating. Admission runs in the first two cases.
 */
import {
  conflict,
  formatTime,
  type Int64,
  inheritRawExtensions,
  type KubernetesObject,
  notFound,
  parseTime,
  StatusError,
} from "@quorate/object";
import { isProtobuf, shallowCopy } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import { objectKey } from "../object-key.ts";
import type { WriteOutcome } from "../object-writer.ts";
import type { DeleteOptions, DeleteResult, WriteContext } from "../resource-store.ts";
import { deletionFinalizers } from "./deletion-finalizers.ts";
import { isRejection } from "./is-rejection.ts";
import { mayRetry } from "./may-retry.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Which object to delete, and how. */
export interface DeleteRequest {
  readonly namespace: string;
  readonly name: string;
  readonly options: DeleteOptions;
  readonly context: WriteContext;
}

const OUT_OF_SPACE = 507;

/** Deletes an object, or begins to. */
export async function deleteObject(
  environment: WriteEnvironment,
  request: DeleteRequest,
): Promise<DeleteResult> {
  const { namespace, name } = request;
  const key = objectKey(environment.resource, namespace, name);
  let isNewest = false;
  // A dry run has no conditional write that would detect a stale cache.
  let current = request.context.dryRun ? undefined : environment.cached(key);
  if (!current) {
    current = await environment.reader.get(namespace, name);
    isNewest = true;
  }
  for (let tries = 1; ; tries++) {
    const { revision } = current;
    try {
      const done = await attempt(environment, request, key, current);
      if (done === "unchanged") {
        // Safety: the cached object may have been replaced by one of the same name that is not terminating.
        const fresh: CachedObject = isNewest ? current : await environment.reader.get(namespace, name);
        if (fresh.revision === current.revision) return { object: current, deleted: false };
        current = fresh;
      } else if ("deleted" in done) return done;
      else if (done.current) current = done.current;
      else throw notFound(environment.resource, name);
      isNewest = true;
    } catch (error) {
      if (isNewest || !isRejection(error)) throw error;
      const fresh = await environment.reader.get(namespace, name);
      if (fresh.revision === current.revision) throw error;
      current = fresh;
      isNewest = true;
    }
    if (!mayRetry(request.context, tries, current.revision !== revision)) {
      throw conflict(environment.resource, name);
    }
  }
}

type Attempt = DeleteResult | "unchanged" | { readonly current: CachedObject | undefined };

async function attempt(
  environment: WriteEnvironment,
  { name, options, context }: DeleteRequest,
  key: string,
  current: CachedObject,
): Promise<Attempt> {
  const { hooks, dryObject, writer, encode } = environment;
  const { pacer } = context;
  pacer?.weigh(current.bytes);
  const object = await environment.decode(current, true);
  if (pacer?.isLarge) await pacer.pause();
  if (hooks.checkDeletion) hooks.checkDeletion(object, options);
  else checkPreconditions(environment, object, name, options);
  const begun = hooks.beginDeletion?.(object, options, context);
  const next = begun ?? beginDeletion(environment, object, options, context);
  if (next === "wait") return "unchanged";
  if (context.admit) await context.admit(object, object, graceOf(environment, next));
  if (next !== "now") {
    const stored = await encode(next, current.messageSource !== undefined);
    if (current.isStoredAs(stored)) return "unchanged";
    if (context.dryRun) {
      return { object: await dryObject(key, next), deleted: !begun && hasNoTimeLeft(environment, next) };
    }
    context.requireTime?.();
    const outcome = await writeTerminating(environment, key, { next, stored }, current.revision);
    if (!outcome.written) return { current: outcome.current };
    context.committed?.(outcome.took);
    if (begun || !hasNoTimeLeft(environment, next)) return { object: outcome.object, deleted: false };
    // Compat: watchers see the deletionTimestamp before the DELETED event.
    return removeMarked(environment, key, outcome.object, context);
  }
  if (context.dryRun) return { object: current, deleted: true };
  const companions = hooks.companions && (await hooks.companions(undefined, object, context));
  context.requireTime?.();
  const outcome = await writer.remove(key, current.revision, companions);
  if (!outcome.removed) return { current: outcome.current };
  context.committed?.(outcome.took);
  if (hooks.afterRemoval) await hooks.afterRemoval(object, context);
  return { object: current.atRevision(outcome.revision), deleted: true, uid: object.metadata.uid };
}

/** The grace period of a deletion; undefined where the kind has none. */
function graceOf({ strategy }: WriteEnvironment, next: KubernetesObject | "now"): number | undefined {
  if (strategy.graceSeconds === undefined || next === "now") return undefined;
  return next.metadata.deletionGracePeriodSeconds;
}

/** Whether a graceful deletion leaves the object nothing to wait for. */
function hasNoTimeLeft({ strategy }: WriteEnvironment, { metadata }: KubernetesObject): boolean {
  const isHeld = (metadata.finalizers?.length ?? 0) > 0;
  return strategy.graceSeconds !== undefined && !isHeld && metadata.deletionGracePeriodSeconds === 0;
}

/** Removes what was marked a moment ago, whatever else has been written to it since. */
async function removeMarked(
  { writer, resource }: WriteEnvironment,
  key: string,
  marked: CachedObject,
  context: WriteContext,
): Promise<DeleteResult> {
  const uid = marked.metadataValue("uid");
  let last = marked;
  for (let tries = 1; ; tries++) {
    const outcome = await writer.remove(key, last.revision);
    if (outcome.removed) return { object: last.atRevision(outcome.revision), deleted: true };
    const { current } = outcome;
    // A concurrent request removed it, which counts as success.
    const { metadata } = current?.decode() ?? marked.decode();
    if (current === undefined || metadata.uid !== uid) return { object: last, deleted: true };
    if ((metadata.finalizers?.length ?? 0) > 0) return { object: current, deleted: false };
    if (!mayRetry(context, tries, current.revision !== last.revision)) throw conflict(resource, marked.name);
    last = current;
  }
}

/**
 * A terminating object needs neither, so dropping them makes room for its deletionTimestamp in a full store.
 */
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Safety: when the quota rejects growth, objects must still be marked for deletion, or space is never freed.
 */
async function writeTerminating(
  { writer, encode }: WriteEnvironment,
  key: string,
  { next, stored }: { readonly next: KubernetesObject; readonly stored: Buffer },
  revision: number,
): Promise<WriteOutcome> {
  try {
    return await writer.replace(key, stored, revision);
  } catch (error) {
    if (!(error instanceof StatusError) || error.status.code !== OUT_OF_SPACE) throw error;
    const lean = structuredClone(next);
    inheritRawExtensions(lean, next);
    delete lean.metadata.managedFields;
    delete lean.metadata.annotations?.[LAST_APPLIED];
    return writer.replace(key, await encode(lean, isProtobuf(stored)), revision);
  }
}

function checkPreconditions(
  { resource }: WriteEnvironment,
  { metadata }: KubernetesObject,
  name: string,
  { preconditions }: DeleteOptions,
): void {
  if (!preconditions) return;
  const { uid, resourceVersion } = preconditions;
  const ref = { group: resource.group, resource: resource.kind };
  if (uid !== undefined && uid !== metadata.uid) {
    const why =
      `the UID in the precondition (${uid}) does not match the UID in record (${metadata.uid}). ` +
      "The object might have been deleted and then recreated";
    throw conflict(ref, name, why);
  }
  if (resourceVersion !== undefined && resourceVersion !== metadata.resourceVersion) {
    const why =
      `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion ` +
      `in record (${metadata.resourceVersion}). The object might have been modified`;
    throw conflict(ref, name, why);
  }
}

/**
 * The outcome: `now` removes the object, `wait` leaves it unchanged, an object is its new terminating state.
 */
function beginDeletion(
  { strategy }: WriteEnvironment,
  object: KubernetesObject,
  options: DeleteOptions,
  context: WriteContext,
): KubernetesObject | "now" | "wait" {
  const grace = strategy.graceSeconds ? gracePeriod(strategy.graceSeconds, object, options, context) : "none";
  if (grace === "pending") return "wait";
  const finalizers = deletionFinalizers(object, options, strategy.defaultPropagation);
  const isGraceful = typeof grace === "object";
  if (finalizers.length === 0 && !isGraceful) return "now";
  const next = shallowCopy(object);
  const metadata = shallowCopy(object.metadata);
  next.metadata = metadata;
  if (finalizers.length > 0) metadata.finalizers = finalizers;
  else delete metadata.finalizers;
  if (!metadata.deletionTimestamp && metadata.generation) metadata.generation++;
  if (isGraceful) {
    metadata.deletionTimestamp = grace.time;
    metadata.deletionGracePeriodSeconds = grace.seconds;
  } else {
    if (!metadata.deletionTimestamp || parseTime(metadata.deletionTimestamp) > parseTime(context.now)) {
      metadata.deletionTimestamp = context.now;
    }
    metadata.deletionGracePeriodSeconds = 0;
  }
  return next;
}

type Grace = { readonly seconds: number; readonly time: string } | "pending" | "none";

/** Deviation: a grace period is at most 2^53 - 1 seconds, so that it is never a bigint. */
function cappedSeconds(seconds: Int64): number {
  return Math.min(Number(seconds), Number.MAX_SAFE_INTEGER);
}

/** Compat: beyond 292 years Go's nanoseconds overflow. So the result is always a time that can be written. */
function durationMs(seconds: number): number {
  return Number(BigInt.asIntN(64, BigInt(seconds) * 1_000_000_000n) / 1_000_000n);
}

/** `none`: this object gets no grace period; `pending`: it has one that this deletion does not shorten. */
function gracePeriod(
  graceSeconds: (object: KubernetesObject, requested: number | undefined) => number,
  object: KubernetesObject,
  options: DeleteOptions,
  context: WriteContext,
): Grace {
  const { deletionTimestamp } = object.metadata;
  const [given, wish] = [object.metadata.deletionGracePeriodSeconds, options.gracePeriodSeconds].map(
    (seconds) => (seconds === undefined ? undefined : cappedSeconds(seconds)),
  );
  const asked = wish !== undefined && wish < 0 ? 1 : wish;
  const nowMs = parseTime(context.now);
  if (!deletionTimestamp) {
    const seconds = cappedSeconds(graceSeconds(object, asked));
    return { seconds, time: formatTime(nowMs + durationMs(seconds)) };
  }
  const left = given !== undefined && given < 0 ? 1 : given;
  if (left === undefined || left === 0) return "none";
  if (asked === undefined || asked >= left) return "pending";
  const timeMs = parseTime(deletionTimestamp) + durationMs(asked - left);
  if (timeMs >= nowMs) return { seconds: asked, time: formatTime(timeMs) };
  // Once the grace period has elapsed, a graceful request gets the shortest period that is still graceful.
  return { seconds: asked === 0 ? 0 : 1, time: context.now };
}
