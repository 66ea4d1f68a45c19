/**
 * Validation ratcheting for built-in kinds: an object that was stored under laxer rules can still be updated,
 * and so lose its finalizers, as long as the update adds no error of its own.
 *
 * Deviation: kube-apiserver decides this rule by rule. An error is waived here only if the stored object has
 * it by itself and could not have been created with it, so an object that was valid when it was stored gets
 * kube-apiserver's verdict. Nothing here runs for a valid update.
 */
import {
  canonicalJson,
  ERRORS_MAX,
  type FieldError,
  jsonEqual,
  type KubernetesObject,
  ownField,
} from "@quorate/object";
import type { KindStrategy, StrategyContext } from "./kind-strategy.ts";

/** An update that has failed validation. */
export interface FailedUpdate {
  readonly next: KubernetesObject;
  readonly current: KubernetesObject;
  readonly context: StrategyContext;
  readonly errors: readonly FieldError[];
}

/** The errors of the update, without those that the stored object has already. */
export function withoutStoredErrors(strategy: KindStrategy, update: FailedUpdate): readonly FieldError[] {
  const { next, current, context, errors } = update;
  // Safety: validation stops at the limit, so errors of the update itself may be missing from the list.
  if (errors.length > ERRORS_MAX && !onlyRemovesFinalizers(next, current)) return errors;
  const stored = storedErrors(strategy, current, context);
  if (stored.length === 0) return errors;
  const identityOf = identities();
  const counts = new Map<string, number>();
  for (const error of stored) {
    const identity = identityOf(error, current);
    counts.set(identity, (counts.get(identity) ?? 0) + 1);
  }
  return errors.filter((error) => {
    const identity = identityOf(error, next);
    const left = counts.get(identity) ?? 0;
    counts.set(identity, left - 1);
    return left <= 0;
  });
}

/**
 * The errors of an update that changes nothing. Some of them a valid object has too (a static pod can't be
 * resized, a new Node may repeat an address), so each must also fail a create, where a create sets the field.
 */
function storedErrors(
  strategy: KindStrategy,
  current: KubernetesObject,
  context: StrategyContext,
): FieldError[] {
  const errors = strategy.validateUpdate(current, current, context);
  if (errors.length === 0) return errors;
  const ofCreate = new Set(strategy.validateCreate(current, { ...context, subresource: "" }).map(placeOf));
  return errors.filter(
    (error) => (error.field.startsWith("status") && !strategy.keepsStatus) || ofCreate.has(placeOf(error)),
  );
}

/** Without list indexes: an entry moves when one before it is removed. */
function placeOf({ type, field }: FieldError): string {
  return `${type} ${field.replaceAll(/\[\d+\]/g, "[]")}`;
}

/** Two errors are the same if their place, message and value are. */
function identities(): (error: FieldError, object: KubernetesObject) => string {
  // Bound: many errors may show one large value, which is serialised once.
  const numberOfValue = new Map<unknown, number>();
  const numberOfText = new Map<string, number>();
  return (error, object) => {
    const value = typeof error.value === "symbol" ? undefined : error.value;
    const shown = value ?? scalarAt(object, error.field);
    if (!numberOfValue.has(shown)) {
      const text = canonicalJson(shown ?? null);
      if (!numberOfText.has(text)) numberOfText.set(text, numberOfText.size);
      numberOfValue.set(shown, numberOfText.get(text)!);
    }
    return `${placeOf(error)} ${numberOfValue.get(shown)} ${error.detail}`;
  };
}

/** The string, number or boolean at a field path, for errors that don't show their value. */
function scalarAt(object: KubernetesObject, field: string): unknown {
  let value: unknown = object;
  for (const [, key, name] of field.matchAll(/\[([^\]]*)\]|([^.[]+)/g)) {
    if (typeof value !== "object" || value === null) return undefined;
    value = ownField(value as Record<string, unknown>, key ?? name!);
  }
  return typeof value === "object" ? undefined : value;
}

function onlyRemovesFinalizers(next: KubernetesObject, current: KubernetesObject): boolean {
  const known = new Set(current.metadata.finalizers);
  const rest = (object: KubernetesObject) => ({
    ...object,
    metadata: { ...object.metadata, finalizers: undefined, managedFields: undefined },
  });
  return (
    (next.metadata.finalizers ?? []).every((name) => known.has(name)) && jsonEqual(rest(next), rest(current))
  );
}
