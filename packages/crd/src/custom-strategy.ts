/**
 * The strategy of a custom resource: generic preparation and metadata validation, then the schema, embedded
 * resources, duplicate list keys, and last the CEL rules, which run only on a well-formed object.
 */
import {
  checkQualifiedName,
  type FieldError,
  type FieldErrorType,
  invalid,
  type JsonObject,
  type KubernetesObject,
  objectJson,
} from "@quorate/object";
import type { KindStrategy, StrategyContext, StrategyResource } from "@quorate/schema";
import { customRules, RuleStrategy } from "@quorate/schema";
import { addErrors } from "./add-errors.ts";
import type { RuleNode } from "./cel-rule-tree.ts";
import { type ScaleProps, validateScale } from "./custom-scale.ts";
import { validateEmbedded } from "./embedded-objects.ts";
import { duplicateItems } from "./list-items.ts";
import { runRules } from "./run-cel-rules.ts";
import type { SchemaNode } from "./schema-node.ts";
import { validateValue } from "./validate-value.ts";

/** Errors that prevent the CEL rules from running: they could fail on a malformed object. */
const BLOCKING: ReadonlySet<FieldErrorType> = new Set([
  "NotSupported",
  "Required",
  "TooLong",
  "TooMany",
  "TypeInvalid",
]);
const NOT_CHECKED =
  "some validation rules were not checked because the object was invalid; " +
  "correct the existing errors to complete validation";
const KNOWN_FINALIZERS: ReadonlySet<string> = new Set(["orphan", "foregroundDeletion", "kubernetes"]);

/** What a version's objects are validated against; each part is compiled when it is first read. */
interface CompiledSchema {
  readonly node: SchemaNode;
  readonly rules: RuleNode | undefined;
  readonly plan: { readonly scale: ScaleProps | undefined };
}

/** The strategy of one version of a custom resource. */
export class CustomStrategy implements KindStrategy {
  readonly #kind: CompiledSchema;
  readonly #generic: KindStrategy;

  constructor(kind: CompiledSchema, resource: StrategyResource) {
    this.#kind = kind;
    this.#generic = new RuleStrategy(resource, customRules);
  }

  prepareForCreate(object: KubernetesObject, context: StrategyContext): void {
    this.#generic.prepareForCreate(object, context);
  }

  prepareForUpdate(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): void {
    this.#generic.prepareForUpdate(next, current, context);
    // Compat: to kube-apiserver an applied `status: null` is no change from none, and it prunes it on reads.
    if (context.subresource !== "status" || next.status !== null || current.status !== undefined) return;
    if (this.#kind.node.child("status")?.nullable === false) delete next.status;
  }

  validateCreate(object: KubernetesObject, context: StrategyContext): FieldError[] {
    const { node, plan } = this.#kind;
    const json = object as unknown as JsonObject;
    const errors = this.#generic.validateCreate(object, context);
    errors.push(...validateValue(node, json, undefined));
    if (plan.scale !== undefined) errors.push(...validateScale(plan.scale, object, false));
    errors.push(...validateEmbedded(node, json), ...duplicateItems(node, json));
    return this.#withRules(errors, json, undefined);
  }

  validateUpdate(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): FieldError[] {
    const { node, plan } = this.#kind;
    const [json, old] = [next as unknown as JsonObject, current as unknown as JsonObject];
    const isStatus = context.subresource === "status";
    const errors = this.#generic.validateUpdate(next, current, context);
    if (!isStatus) errors.push(...validateValue(node, json, old));
    else if (json.status !== undefined) {
      const status = node.properties?.get("status");
      if (status !== undefined) errors.push(...validateValue(status, json.status, old.status, "status"));
    }
    if (plan.scale !== undefined) errors.push(...validateScale(plan.scale, next, isStatus));
    if (!isStatus) errors.push(...validateEmbedded(node, json));
    if (node.hasKeyedLists) {
      const found = duplicateItems(node, json);
      if (found.length > 0 && duplicateItems(node, old).length === 0) errors.push(...found);
    }
    return this.#withRules(errors, json, old, context.warn);
  }

  warnings(
    object: KubernetesObject,
    current: KubernetesObject | undefined,
    { subresource }: StrategyContext,
  ): string[] {
    if (subresource === "status" || object.metadata.finalizers === undefined) return [];
    const known = new Set(current?.metadata.finalizers);
    const added = (object.metadata.finalizers ?? []).filter((name) => !known.has(name));
    return [...new Set(added)].sort().flatMap(finalizerWarnings);
  }

  #withRules(
    errors: FieldError[],
    object: JsonObject,
    old: JsonObject | undefined,
    warn?: StrategyContext["warn"],
  ): FieldError[] {
    const { rules, node } = this.#kind;
    if (rules === undefined) return errors;
    if (errors.some(({ type }) => BLOCKING.has(type))) errors.push(invalid("<nil>", null, NOT_CHECKED));
    else addErrors(errors, runRules(rules, node, object, { old, warn }));
    return errors;
  }
}

function finalizerWarnings(name: string): string[] {
  const field = `metadata.finalizers: ${objectJson(name)}`;
  const found = checkQualifiedName(name).map((why) => `${field}: ${why}`);
  if (name.includes("/") || KNOWN_FINALIZERS.has(name)) return found;
  const path = name.includes(".") ? " including a path (/)" : "";
  found.push(
    `${field}: prefer a domain-qualified finalizer name${path} ` +
      "to avoid accidental conflicts with other finalizer writers",
  );
  return found;
}
