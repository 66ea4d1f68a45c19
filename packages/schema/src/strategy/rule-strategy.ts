/**
 * The generic strategy of all kinds, extended by one kind's `KindRules`: a built-in one's or `customRules`.
 */
import type { FieldError, KubernetesObject, ObjectMeta } from "@quorate/object";
import { ERROR_CHARACTERS_MAX, ERRORS_MAX, JsonSet, jsonEqual, semanticEqual } from "@quorate/object";
import type { ResourceTable } from "../kind.ts";
import { collectErrors } from "../validation/field-errors.ts";
import {
  type NameCheck,
  pathSegmentName,
  subdomainName,
  validateFinalizerNames,
  validateMetadata,
  validateMetadataUpdate,
} from "../validation/metadata.ts";
import type { KindRules } from "./kind-rules.ts";
import type { KindStrategy, StrategyContext } from "./kind-strategy.ts";
import { zeroStatus } from "./zero-status.ts";

/**
 * Custom resources: status is reset if it is a subresource; any change outside the metadata is a generation.
 */
export const customRules: KindRules = {
  generationOf: ["*"],
  statusResetsMetadata: true,
  startsWithoutStatus: true,
  allowsAnyFinalizer: true,
};

/** The groups whose finalizers need no domain. */
const ANY_FINALIZER_GROUPS: ReadonlySet<string> = new Set([
  "admissionregistration.k8s.io",
  "apiextensions.k8s.io",
  "apiregistration.k8s.io",
  "coordination.k8s.io",
  "node.k8s.io",
  "policy",
]);

/** The parts of the metadata that a status write may not change. */
const STATUS_RESETS = [
  "labels",
  "annotations",
  "finalizers",
  "ownerReferences",
  "deletionTimestamp",
] as const;

/** What a strategy knows of its resource. */
export type StrategyResource = Pick<ResourceTable, "group" | "kind" | "namespaced" | "hasStatus">;

/** The strategy that `rules` make for a resource. */
export class RuleStrategy implements KindStrategy {
  readonly #resource: StrategyResource;
  readonly #rules: KindRules;
  readonly #allowsAnyFinalizer: boolean;
  readonly graceSeconds?: KindStrategy["graceSeconds"];
  readonly defaultPropagation?: KindStrategy["defaultPropagation"];
  readonly keepsStatus: boolean;
  readonly settle?: KindStrategy["settle"];

  constructor(resource: StrategyResource, rules: KindRules) {
    this.#resource = resource;
    this.#rules = rules;
    this.keepsStatus = rules.keepsStatus === true;
    this.#allowsAnyFinalizer = rules.allowsAnyFinalizer === true || ANY_FINALIZER_GROUPS.has(resource.group);
    if (rules.graceSeconds) this.graceSeconds = rules.graceSeconds;
    if (rules.settle) this.settle = rules.settle;
    if (rules.defaultPropagation) this.defaultPropagation = rules.defaultPropagation;
  }

  /** Warnings about the spec go only to clients that write the spec. */
  warnings(
    object: KubernetesObject,
    current: KubernetesObject | undefined,
    context: StrategyContext,
  ): string[] {
    const { subresource } = context;
    const { warnings, statusWarnings } = this.#rules;
    if (subresource === "status") return statusWarnings?.(object, current!, context) ?? [];
    return subresource === "" || subresource === "scale" ? (warnings?.(object, current, context) ?? []) : [];
  }

  prepareForCreate(object: KubernetesObject, context: StrategyContext): void {
    const { keepsStatus, prepareCreate } = this.#rules;
    if (this.#guardsStatus(context) && !keepsStatus) this.#resetStatus(object);
    if (this.#generationOf(context)) object.metadata.generation = 1;
    this.#rules.dropDisabledFields?.(object, undefined, context);
    prepareCreate?.(object, context);
  }

  #generationOf({ gates }: StrategyContext): KindRules["generationOf"] {
    const { generationOf, generationSince: change } = this.#rules;
    return change === undefined || gates.hasChange(change) ? generationOf : undefined;
  }

  #guardsStatus({ gates }: StrategyContext): boolean {
    const gate = this.#rules.statusWipingGate;
    return this.#resource.hasStatus && (gate === undefined || gates.isEnabled(gate));
  }

  /** Custom resources start without a status, built-in kinds with their zero one. */
  #resetStatus(object: KubernetesObject): void {
    if (this.#rules.startsWithoutStatus) delete object.status;
    else object.status = zeroStatus(this.#resource.group, this.#resource.kind);
  }

  prepareForUpdate(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): void {
    setOrDelete(next.metadata, "generation", current.metadata.generation);
    const { subresource } = context;
    const { dropsAfterGeneration } = this.#rules;
    // A binding brings no fields of the client's.
    const dropDisabledFields = subresource === "binding" ? undefined : this.#rules.dropDisabledFields;
    if (!dropsAfterGeneration) dropDisabledFields?.(next, current, context);
    if (subresource === "" || subresource === "scale") this.#prepareMain(next, current, context);
    else if (subresource === "status") this.#prepareStatus(next, current, context);
    else this.#rules.prepareSubresource?.[subresource]?.(next, current, context);
    if (dropsAfterGeneration) dropDisabledFields?.(next, current, context);
    keepSystemMetadata(next.metadata, current.metadata);
  }

  #prepareMain(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): void {
    const { prepareUpdate } = this.#rules;
    const generationOf = this.#generationOf(context);
    if (this.#guardsStatus(context)) setOrDelete(next, "status", current.status);
    prepareUpdate?.(next, current, context);
    if (generationOf && generationOf.length > 0 && changed(next, current, generationOf)) {
      next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    }
  }

  #prepareStatus(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): void {
    for (const key of new Set([...Object.keys(next), ...Object.keys(current)])) {
      if (key === "metadata" || key === "status" || key === "kind" || key === "apiVersion") continue;
      setOrDelete(next, key, current[key]);
    }
    if (this.#rules.statusResetsMetadata) {
      for (const key of STATUS_RESETS) setOrDelete(next.metadata, key, current.metadata[key]);
    }
    this.#rules.prepareSubresource?.status?.(next, current, context);
  }

  validateCreate(object: KubernetesObject, context: StrategyContext): FieldError[] {
    const { validate } = this.#rules;
    const errors = this.#validateMetadata(object, this.#nameCheckOf(object, context), context);
    return validate ? errors.concat(collectErrors(() => validate(object, context))) : errors;
  }

  validateUpdate(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): FieldError[] {
    const { gates } = context;
    const { checksNameOnUpdate, checksNameOnUpdateBefore: change } = this.#rules;
    const checksName =
      (next.metadata.generateName !== current.metadata.generateName || this.#rules.checkNameOf) &&
      (checksNameOnUpdate || (change && !gates.hasChange(change))) &&
      context.subresource === "";
    const errors = dedupe([
      ...this.#validateMetadata(next, pathSegmentName, context),
      ...(checksName ? this.#validateMetadata(next, this.#nameCheckOf(next, context), context) : []),
      ...validateMetadataUpdate(next.metadata, current.metadata, gates),
    ]);
    return errors.concat(collectErrors(() => this.#validateByKind(next, current, context)));
  }

  #nameCheckOf(object: KubernetesObject, context: StrategyContext): NameCheck {
    return this.#rules.checkNameOf?.(object, context) ?? this.#rules.checkName ?? subdomainName;
  }

  #validateMetadata(
    { metadata }: KubernetesObject,
    checkName: NameCheck,
    { gates }: StrategyContext,
  ): FieldError[] {
    const errors = validateMetadata(metadata, this.#resource.namespaced, checkName, gates);
    if (this.#allowsAnyFinalizer || !metadata.finalizers) return errors;
    return errors.concat(validateFinalizerNames(metadata.finalizers, "metadata.finalizers"));
  }

  #validateByKind(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): FieldError[] {
    const { validate, validateUpdate, validateStatus, validateSubresource } = this.#rules;
    if (context.subresource === "status" && validateStatus) return validateStatus(next, current, context);
    if (context.subresource !== "" && context.subresource !== "scale") {
      return validateSubresource?.(next, current, context) ?? [];
    }
    return validateUpdate?.(next, current, context) ?? validate?.(next, context) ?? [];
  }
}

/** The same error of two passes is listed once. Bound: those that no response would list stay as they are. */
export function dedupe(errors: FieldError[]): FieldError[] {
  if (errors.length < 2) return errors;
  const valuesByText = new Map<string, JsonSet>();
  let kept = 0;
  let characters = 0;
  return errors.filter(({ type, field, detail, value }) => {
    if (kept > ERRORS_MAX || characters > 4 * ERROR_CHARACTERS_MAX) return true;
    const text = `${type} ${field} ${detail}`;
    characters += text.length;
    const values = valuesByText.get(text) ?? new JsonSet();
    valuesByText.set(text, values);
    const isNew = values.add(value);
    if (isNew) kept++;
    return isNew;
  });
}

/** In custom resources (`*`) absent, null and an empty list differ, and a string is never a quantity. */
function changed(next: KubernetesObject, current: KubernetesObject, fields: readonly string[]): boolean {
  if (fields[0] !== "*") return fields.some((key) => !semanticEqual(next[key], current[key], key));
  for (const key of new Set([...Object.keys(next), ...Object.keys(current)])) {
    if (key === "metadata" || key === "kind" || key === "apiVersion") continue;
    if (!jsonEqual(next[key], current[key])) return true;
  }
  return false;
}

/** Fields that the server set stay, whatever the client sends (validation rejects a different uid). */
function keepSystemMetadata(next: ObjectMeta, current: ObjectMeta): void {
  if (!next.uid && current.uid) next.uid = current.uid;
  if (current.creationTimestamp) next.creationTimestamp = current.creationTimestamp;
  if (current.deletionTimestamp) next.deletionTimestamp = current.deletionTimestamp;
  if (current.deletionGracePeriodSeconds !== undefined) {
    next.deletionGracePeriodSeconds ??= current.deletionGracePeriodSeconds;
  }
}

function setOrDelete<T extends object, K extends keyof T>(target: T, key: K, value: T[K] | undefined): void {
  if (value === undefined) delete target[key];
  else target[key] = value;
}
