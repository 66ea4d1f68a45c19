/**
 * UPDATE with optimistic concurrency, like kube-apiserver's GuaranteedUpdate: reads (cache first), lets the
 * caller change a copy, prepares, validates and writes; on a conflict it retries from the stored state, in
 * turn with others that do. A rejection based on a cached state is checked again on the newest one. A no-op
 * update writes nothing, unless the stored encoding is stale. Removing the last finalizer of a terminating
 * object deletes it.
 */
import {
  badRequest,
  bindNamespace,
  conflict,
  differOnlyInTime,
  goJson,
  inheritRawExtensions,
  invalid,
  invalidObject,
  jsonEqual,
  type KubernetesObject,
  notFound,
  StatusError,
  textOf,
} from "@quorate/object";
import { endOfMetadata, withoutStoredErrors } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import { isStoredAs, metadataOffset, servedLength } from "../cache/stored-bytes.ts";
import type { CompanionWrite } from "../guarded-txn.ts";
import { objectKey } from "../object-key.ts";
import type { WriteOutcome } from "../object-writer.ts";
import type { UpdateOptions, WriteContext } from "../resource-store.ts";
import { createOnce } from "./create-object.ts";
import { isRejection } from "./is-rejection.ts";
import { mayRetry } from "./may-retry.ts";
import { retryWithoutManagedFields } from "./retry-without-managed-fields.ts";
import { checkUpdatePreconditions } from "./update-preconditions.ts";
import { UpdateTurn } from "./update-turn.ts";
import { validationFailure } from "./validation-failure.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Computes the new object from a copy of the current one. */
export type ChangeObject = (
  current: KubernetesObject | undefined,
) => KubernetesObject | Promise<KubernetesObject>;

/** Which object is to change, and how. */
export interface UpdateRequest {
  readonly namespace: string;
  readonly name: string;
  readonly change: ChangeObject;
  readonly context: WriteContext;
  readonly options: UpdateOptions;
}

/** The object as it is now. */
export interface UpdateResult {
  readonly object: CachedObject;
  readonly created: boolean;
}

/** The state that an attempt starts from, and whether it is known to be the newest. */
interface Origin {
  readonly object: CachedObject | undefined;
  readonly isNewest: boolean;
}

/** Bound: warnings about the errors of a stored object. */
const STORED_ERRORS_SHOWN_MAX = 10;
const ENVELOPE_BYTES_MAX = 100;

/** Updates an object, or creates it if that is allowed. */
export async function updateObject(
  environment: WriteEnvironment,
  request: UpdateRequest,
): Promise<UpdateResult> {
  const key = objectKey(environment.resource, request.namespace, request.name);
  let origin: Origin = { object: environment.cached(key), isNewest: false };
  // A dry run has no conditional write that would detect a stale cache. That of a creation would, but only
  // after admission has charged quotas and called webhooks for an object that exists.
  if (request.context.dryRun || !origin.object) origin = await newest(environment, request);
  const turn = new UpdateTurn(key, environment.conflicts, environment.clock);
  try {
    for (let tries = 1; ; tries++) {
      try {
        const done = await attempt(environment, request, turn, origin);
        if ("object" in done) return done;
        const isOvertaken = done.current?.revision !== origin.object?.revision;
        if (!mayRetry(request.context, tries, isOvertaken))
          throw conflict(environment.resource, request.name);
        origin = { object: done.current, isNewest: true };
      } catch (error) {
        if (origin.isNewest || !isRejection(error)) throw error;
        const fresh = await newest(environment, request);
        if (fresh.object?.revision === origin.object?.revision) throw error;
        origin = fresh;
      }
      if (await turn.take()) {
        request.context.requireTime?.();
        origin = await newest(environment, request);
      }
    }
  } finally {
    turn.end();
  }
}

async function newest(environment: WriteEnvironment, { namespace, name }: UpdateRequest): Promise<Origin> {
  try {
    return { object: await environment.reader.get(namespace, name), isNewest: true };
  } catch (error) {
    if (error instanceof StatusError && error.status.code === 404)
      return { object: undefined, isNewest: true };
    throw error;
  }
}

/** One attempt; returns the stored state on a conflict. */
async function attempt(
  environment: WriteEnvironment,
  request: UpdateRequest,
  turn: UpdateTurn,
  origin: Origin,
): Promise<UpdateResult | { readonly current: CachedObject | undefined }> {
  const { key } = turn;
  if (!origin.object) return createAbsent(environment, request, key);
  const { decode } = environment;
  const { pacer } = request.context;
  pacer?.weigh(origin.object.bytes);
  if (pacer?.isLarge) await pacer.pause();
  const { isSparse, sharesCurrent } = request.options;
  const current = await decode(origin.object, isSparse);
  checkUpdatePreconditions(environment, request, current.metadata);
  const given = sharesCurrent ? current : await decode(origin.object, isSparse);
  if (pacer?.isLarge) await pacer.pause();
  const next = await request.change(given);
  if (pacer?.isLarge) await pacer.pause();
  environment.trackFields(current, next, request.context);
  checkVersion(environment, next, current, request.name);
  const companions = await prepare(environment, next, current, request.context);
  const outcome = await write(environment, request, { key, turn, next, current, origin, companions });
  if (!outcome.written) return { current: outcome.current };
  request.context.committed?.(outcome.took);
  return { object: outcome.object, created: false };
}

async function createAbsent(
  environment: WriteEnvironment,
  request: UpdateRequest,
  key: string,
): Promise<UpdateResult | { readonly current: CachedObject | undefined }> {
  const { change, context, options, name } = request;
  if (!options.createIfAbsent) throw notFound(environment.resource, name);
  checkUpdatePreconditions(environment, request, undefined);
  const object = await change(undefined);
  environment.trackFields(undefined, object, context);
  object.metadata.name = name;
  delete object.metadata.resourceVersion;
  try {
    return { object: await createOnce(environment, object, context), created: true };
  } catch (error) {
    const isTaken = error instanceof StatusError && error.status.reason === "AlreadyExists";
    if (!isTaken || context.dryRun) throw error;
    return { current: await environment.writer.readStored(key) };
  }
}

/** A resourceVersion must be the current one; kinds that forbid unconditional updates require one. */
function checkVersion(
  { resource }: WriteEnvironment,
  next: KubernetesObject,
  current: KubernetesObject,
  name: string,
): void {
  const { resourceVersion = "" } = next.metadata;
  if (resourceVersion === current.metadata.resourceVersion) return;
  // Deviation: kube-apiserver responds 500.
  if (!/^\d*$/.test(resourceVersion)) {
    throw badRequest(`metadata.resourceVersion must be a number, not ${goJson(resourceVersion)}`);
  }
  if (Number(resourceVersion) !== 0) throw conflict(resource, name);
  if (resource.flags.unconditionalUpdate) {
    next.metadata.resourceVersion = current.metadata.resourceVersion;
    return;
  }
  const error = invalid("metadata.resourceVersion", 0, "must be specified for an update");
  // Compat: kube-apiserver names the resource where the kind belongs.
  throw invalidObject({ group: resource.group, kind: resource.resource }, name, [error]);
}

async function prepare(
  { resource, strategy, hooks, gates }: WriteEnvironment,
  next: KubernetesObject,
  current: KubernetesObject,
  context: WriteContext,
): Promise<readonly CompanionWrite[]> {
  bindNamespace(next, resource.namespaced ? context.namespace : "");
  const { pacer } = context;
  const strategyContext = { ...context, gates };
  strategy.prepareForUpdate(next, current, strategyContext);
  const companions = hooks.companions ? await hooks.companions(next, current, context) : [];
  if (pacer?.isLarge) await pacer.pause();
  const errors = strategy.validateUpdate(next, current, strategyContext);
  if (pacer?.isLarge) await pacer.pause();
  if (errors.length > 0) {
    const update = { next, current, context: strategyContext, errors };
    const own = resource.customKind === undefined ? withoutStoredErrors(strategy, update) : errors;
    if (own.length > 0) throw validationFailure(resource, next, own);
    for (const error of errors.slice(0, STORED_ERRORS_SHOWN_MAX)) {
      context.warn?.(
        `the stored object is invalid; an update may keep this error but add none: ${textOf(error)}`,
      );
    }
  }
  for (const text of strategy.warnings?.(next, current, strategyContext) ?? []) context.warn?.(text);
  if (pacer?.isLarge) await pacer.pause();
  if (context.admit) await context.admit(next, current);
  if (pacer?.isLarge) await pacer.pause();
  return companions;
}

interface PreparedUpdate {
  readonly companions: readonly CompanionWrite[];
  readonly key: string;
  readonly turn: UpdateTurn;
  readonly next: KubernetesObject;
  readonly current: KubernetesObject;
  readonly origin: Origin;
}

async function write(
  environment: WriteEnvironment,
  request: UpdateRequest,
  update: PreparedUpdate,
): Promise<WriteOutcome> {
  const { key, next, current, origin, companions } = update;
  const object = origin.object!;
  if (shouldDeleteDuringUpdate(environment, next, current)) return remove(environment, request, update);
  inheritRawExtensions(next, current);
  const isMessage = object.messageSource !== undefined;
  let stored = await environment.encode(next, isMessage);
  const { pacer } = request.context;
  if (pacer?.isLarge) await pacer.pause();
  if (isMessage ? isSameMessage(environment, update, stored) : isSameJson(object, stored, next, current)) {
    const fresh = origin.isNewest ? object : (await newest(environment, request)).object;
    if (fresh?.revision !== object.revision) return { written: false, current: fresh };
    const isStale = !request.context.dryRun && (await environment.isStale?.(key));
    if (!isStale) return { written: true, object };
  }
  if (request.context.dryRun) return { written: true, object: await environment.dryObject(key, next) };
  if (request.context.asProtobuf && !isMessage && environment.writer.takesProtobuf) {
    stored = await environment.encode(next, true);
  }
  // A large write is too costly to find its conflict by trying.
  if (pacer?.isLarge && ((await update.turn.take()) || environment.cached(key) !== object)) {
    const fresh = (await newest(environment, request)).object;
    if (fresh?.revision !== object.revision) return { written: false, current: fresh };
  }
  request.context.requireTime?.();
  const replace = (bytes: Buffer) => environment.writer.replace(key, bytes, object.revision, companions);
  const { encode } = environment;
  return request.options.keepsFields
    ? replace(stored)
    : retryWithoutManagedFields(next, { stored, encode }, replace);
}

/** Whether the object is terminating and no finalizer or grace period holds it any more. */
function shouldDeleteDuringUpdate(
  { hooks }: WriteEnvironment,
  next: KubernetesObject,
  { metadata: current }: KubernetesObject,
): boolean {
  if ((next.metadata.finalizers?.length ?? 0) > 0 || !current.deletionTimestamp) return false;
  if ((current.deletionGracePeriodSeconds ?? 0) !== 0) return false;
  return hooks.mayDeleteDuringUpdate?.(next) ?? true;
}

async function remove(
  { writer, dryObject, hooks, encode }: WriteEnvironment,
  { context }: UpdateRequest,
  { key, next, current, origin }: PreparedUpdate,
): Promise<WriteOutcome> {
  if (context.dryRun) return { written: true, object: await dryObject(key, next) };
  const companions = await hooks.companions?.(undefined, current, context);
  context.requireTime?.();
  const outcome = await writer.remove(key, origin.object!.revision, companions);
  if (!outcome.removed) return { written: false, current: outcome.current };
  await hooks.afterRemoval?.(current, context);
  // Compat: this state is never stored, and the response has the resourceVersion of the last one that was.
  const stored = await encode(next, origin.object!.message !== undefined);
  const object = writer.unstoredObject(key, origin.object!.revision, stored);
  return { written: true, object, took: outcome.took };
}

/**
 * Whether the two are equal as stored, ignoring field order and the times in managedFields. Reordering keeps
 * the length, so comparing lengths detects almost all changes.
 */
function isSameJson(
  { json, revision }: CachedObject,
  stored: Buffer,
  next: KubernetesObject,
  current: KubernetesObject,
): boolean {
  if (json.length !== servedLength(stored, revision)) return false;
  if (isStoredAs(json, stored, revision)) return true;
  for (const part in next) if (part !== "metadata" && !jsonEqual(next[part], current[part])) return false;
  // An object stored in an old version is rewritten: that is how storage version migration works.
  const head = metadataOffset(stored);
  if (json.compare(stored, 0, head, 0, head) !== 0) return false;
  return differOnlyInFieldTimes(next, current);
}

/** The same for an object that is stored as protobuf, which does not tell an empty list from none. */
function isSameMessage(
  { writer }: WriteEnvironment,
  { key, current, origin }: PreparedUpdate,
  stored: Buffer,
): boolean {
  const object = origin.object!;
  // Most changes show in the length, of which the envelope and the resourceVersion are a small part.
  if (Math.abs(stored.length - object.bytes) > ENVELOPE_BYTES_MAX) return false;
  const was = object.message!;
  // Most others, such as a Lease's renewal, show after the metadata. A stored value ends with its message.
  const rest = afterMetadata(was);
  if (!rest.equals(stored.subarray(stored.length - rest.length))) return false;
  const written = writer.unstoredObject(key, object.revision, stored);
  if (written.bytes !== object.bytes) return false;
  const next = written.message!;
  if (next.equals(was)) return true;
  return afterMetadata(next).equals(rest) && differOnlyInFieldTimes(written.decode(), current);
}

function afterMetadata(message: Buffer): Buffer {
  return message.subarray(endOfMetadata(message));
}

function differOnlyInFieldTimes(next: KubernetesObject, current: KubernetesObject): boolean {
  const { resourceVersion: _next, selfLink: _link, managedFields, ...kept } = next.metadata;
  const { resourceVersion: _current, managedFields: formerFields, ...was } = current.metadata;
  return (
    jsonEqual({ ...next, metadata: kept }, { ...current, metadata: was }) &&
    (managedFields === formerFields || differOnlyInTime(managedFields, formerFields))
  );
}
