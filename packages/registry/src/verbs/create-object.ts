/**
 * Create: system metadata, the kind's preparation and validation, admission, then a write conditional on the
 * key being absent. A generated name that already exists is replaced, up to seven times.
 */
import {
  alreadyExists,
  bindNamespace,
  cloneObject,
  generateNameConflict,
  inheritRawExtensions,
  type KubernetesObject,
  type StatusError,
  serverTimeout,
  unclassified,
} from "@quorate/object";
import type { CachedObject } from "../cache/cached-object.ts";
import type { CompanionWrite } from "../guarded-txn.ts";
import { objectKey } from "../object-key.ts";
import { fillSystemMetadata, generatedName } from "../object-names.ts";
import type { WriteOutcome } from "../object-writer.ts";
import type { WriteContext } from "../resource-store.ts";
import { retryWithoutManagedFields } from "./retry-without-managed-fields.ts";
import { validationFailure } from "./validation-failure.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Bound: names that are tried for one generateName. */
const NAMES_MAX = 8;
/** Bound: attempts when concurrent writes allocate from the same range. */
const COMPANION_TRIES_MAX = 100;

/** Creates an object; takes ownership of it. */
export async function createObject(
  environment: WriteEnvironment,
  object: KubernetesObject,
  context: WriteContext,
): Promise<CachedObject> {
  environment.trackFields(undefined, object, context);
  const { metadata } = object;
  if (!metadata.generateName || metadata.name) return createOnce(environment, object, context);
  if (environment.resource.kind === "IPAddress" && environment.resource.customKind === undefined) {
    // Compat: an address gets no random suffix.
    metadata.name = metadata.generateName;
    return createOnce(environment, object, context);
  }
  for (let tries = 1; ; tries++) {
    const attempt = tries < NAMES_MAX ? cloneObject(object) : object;
    inheritRawExtensions(attempt, object);
    attempt.metadata.name = generatedName(metadata.generateName, environment.random);
    try {
      return await createOnce(environment, attempt, context);
    } catch (error) {
      if ((error as StatusError).status?.reason !== "AlreadyExists" || tries >= NAMES_MAX) throw error;
    }
  }
}

/** Writes the object, whose name is set, unless the name exists. Takes ownership of it. */
export async function createOnce(
  environment: WriteEnvironment,
  object: KubernetesObject,
  context: WriteContext,
): Promise<CachedObject> {
  // Safety: after mutating admission the object must still be where its user was authorized to write.
  bindNamespace(object, environment.resource.namespaced ? context.namespace : "");
  fillSystemMetadata(object, context.now);
  for (let tries = 1; ; tries++) {
    const next = environment.hooks.companions ? cloneObject(object) : object;
    const companions = await prepareNew(environment, next, context);
    const outcome = await writeNew(environment, next, companions, context);
    if (outcome.written) {
      context.committed?.(outcome.took);
      return outcome.object;
    }
    if (outcome.current || companions.length === 0) throw taken(environment, next, outcome.current);
    // The name is free, so a concurrent write took the object's allocation.
    if (tries >= COMPANION_TRIES_MAX) throw serverTimeout(environment.resource, "create", 1);
  }
}

/** Runs the strategy's prepareForCreate, validation and validating admission on a new object. */
async function prepareNew(
  { resource, strategy, hooks, gates }: WriteEnvironment,
  object: KubernetesObject,
  context: WriteContext,
): Promise<readonly CompanionWrite[]> {
  const { pacer } = context;
  if (pacer?.isLarge) await pacer.pause();
  const strategyContext = { ...context, gates };
  strategy.prepareForCreate(object, strategyContext);
  const companions = hooks.companions ? await hooks.companions(object, undefined, context) : [];
  if (pacer?.isLarge) await pacer.pause();
  const errors = strategy.validateCreate(object, strategyContext);
  if (pacer?.isLarge) await pacer.pause();
  if (errors.length > 0) throw validationFailure(resource, object, errors);
  for (const text of strategy.warnings?.(object, undefined, strategyContext) ?? []) context.warn?.(text);
  if (pacer?.isLarge) await pacer.pause();
  if (context.admit) await context.admit(object, undefined);
  if (pacer?.isLarge) await pacer.pause();
  return companions;
}

async function writeNew(
  { resource, writer, dryObject, encode }: WriteEnvironment,
  object: KubernetesObject,
  companions: readonly CompanionWrite[],
  context: WriteContext,
): Promise<WriteOutcome> {
  const { namespace = "", name = "", resourceVersion = "0" } = object.metadata;
  // Compat: a dry run does not reach the store, which is what rejects it.
  if (resourceVersion !== "0" && resourceVersion !== "" && !context.dryRun) {
    throw unclassified("resourceVersion should not be set on objects to be created");
  }
  const key = objectKey(resource, namespace, name);
  if (!context.dryRun) {
    const stored = await encode(object, context.asProtobuf);
    if (context.pacer?.isLarge) await context.pacer.pause();
    context.requireTime?.();
    return retryWithoutManagedFields(object, { stored, encode }, (bytes) =>
      writer.create(key, bytes, companions),
    );
  }
  const current = await writer.readStored(key);
  return current ? { written: false, current } : { written: true, object: await dryObject(key, object) };
}

function taken(
  { resource }: WriteEnvironment,
  object: KubernetesObject,
  existing: CachedObject | undefined,
): StatusError {
  const { name = "", generateName } = object.metadata;
  const error = generateName ? generateNameConflict(resource, name) : alreadyExists(resource, name);
  if (existing?.decode().metadata.deletionTimestamp) {
    error.status.message = `object is being deleted: ${error.status.message}`;
  }
  return error;
}
