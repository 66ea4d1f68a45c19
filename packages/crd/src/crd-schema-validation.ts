/** Runs all checks of one CRD schema, in kube-apiserver's order. */

import type { FeatureGates } from "@quorate/base/feature-gates";
import {
  type FieldError,
  forbidden,
  invalid,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectsIn,
  textOf,
} from "@quorate/object";
import { addErrors, CRD_ERRORS_MAX } from "./add-errors.ts";
import { untypedRuleErrors, validateRules } from "./cel-rule-costs.ts";
import type { CrdCondition } from "./crd-approval.ts";
import { validateDefaults } from "./default-validation.ts";
import { goSchema } from "./go-crd.ts";
import { SchemaNode } from "./schema-node.ts";
import { type SchemaProps, someSchema } from "./schema-props.ts";
import { validateSchema } from "./schema-validation.ts";
import { validateStructural } from "./structural-schema.ts";

/** The parts of the CRD that affect the validation of a schema. */
export interface SchemaCircumstances {
  /** Whether a version with this schema has the status subresource. */
  readonly hasStatus: boolean;
  /** The schema that the version had before an update. */
  readonly before: SchemaProps | undefined;
  /** It need not be structural: see `mayStayLoose`. */
  readonly mayBeLoose: boolean;
  /** Their versions decide the CEL libraries of its rules and its formats; absent: the defaults. */
  readonly gates?: FeatureGates | undefined;
}

/** Not allowed at the root of a schema with a status subresource, whose status is validated on its own. */
const NOT_AT_ROOT = [
  ...[
    "id",
    "$schema",
    "$ref",
    "nullable",
    "default",
    "maxProperties",
    "minProperties",
    "enum",
    "allOf",
    "oneOf",
  ],
  ...["anyOf", "not", "additionalProperties", "patternProperties", "dependencies", "additionalItems"],
  ...["definitions", "x-kubernetes-embedded-resource", "x-kubernetes-int-or-string"],
  ...["x-kubernetes-list-map-keys", "x-kubernetes-list-type", "x-kubernetes-map-type"],
] as readonly (keyof SchemaProps)[];
const AT_ROOT =
  "Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength " +
  "Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example " +
  "XPreserveUnknownFields XValidations";
const UNSUPPORTED = [
  ...["id", "$schema", "$ref", "patternProperties", "dependencies", "additionalItems", "definitions"],
] as readonly (keyof SchemaProps)[];

/** A schema with such a node gets only the errors of its nodes, not the structural ones. */
function isUnsupported(props: SchemaProps): boolean {
  return (
    UNSUPPORTED.some((key) => props[key]) ||
    props["x-kubernetes-preserve-unknown-fields"] === false ||
    Array.isArray(props.items)
  );
}

/** Field errors of the schema of a version; `path` is that of what holds it. */
export function validateCrdSchema(
  schema: SchemaProps,
  path: string,
  { hasStatus, before, mayBeLoose, gates }: SchemaCircumstances,
): FieldError[] {
  const at = `${path}.openAPIV3Schema`;
  const errors: FieldError[] = hasStatus ? rootErrors(schema, at) : [];
  // An unchanged schema is not validated again: most updates change something else.
  if (before !== undefined && jsonEqual(schema as JsonObject, before as JsonObject)) return errors;
  if (schema.nullable) errors.push(forbidden(`${at}.nullable`, "nullable cannot be true at the root"));
  let isStructural = false;
  if (!mayBeLoose && !someSchema(schema, isUnsupported)) {
    const structural = validateStructural(schema, at);
    const found = structural.length > 0 ? structural : validateDefaults(new SchemaNode(schema, gates), at);
    isStructural = found.length === 0;
    addErrors(errors, found);
  }
  const others = validateSchema(schema, at);
  addErrors(errors, others);
  if (errors.length === 0 && !mayBeLoose && someSchema(schema, ({ $schema }) => Boolean($schema))) {
    return [invalid(at, "", "OpenAPIV3Schema 'schema' is not supported")];
  }
  if (!isStructural || errors.length >= CRD_ERRORS_MAX) return errors;
  const faulty = others.map(({ field }) => field);
  addErrors(errors, untypedRuleErrors(schema, at, faulty));
  return errors.concat(validateRules(schema, at, faulty, gates?.version.minCompatibility));
}

/** Legacy schemas that were not structural may stay so, until one of them uses an extension. */
export function mayStayLoose(
  before: readonly (SchemaProps | undefined)[],
  after: readonly (SchemaProps | undefined)[],
): boolean {
  const isExtended = (props: SchemaProps) => Object.keys(props).some((key) => key.startsWith("x-"));
  return (
    before.some((schema) => schema !== undefined && validateStructural(schema, "").length > 0) &&
    !after.some((schema) => someSchema(schema, isExtended))
  );
}

function rootErrors(schema: SchemaProps, path: string): FieldError[] {
  const { type = "" } = schema;
  const where = "at the root of the schema if the status subresource is enabled";
  if (type !== "" && type !== "object") {
    const text = 'only "object" is allowed as the type';
    return [invalid(`${path}.type`, type, `${text} ${where}`)];
  }
  if (!NOT_AT_ROOT.some((key) => schema[key] !== undefined && schema[key] !== false)) return [];
  return [invalid(path, goSchema(schema), `only [${AT_ROOT}] fields are allowed ${where}`)];
}

/**
 * The NonStructuralSchema condition of a legacy CRD that preserves unknown fields; undefined if structural.
 */
export function structuralCondition(crd: KubernetesObject): CrdCondition | undefined {
  // New CRDs are rejected unless they are structural.
  if (!isTrueIn(crd.spec, "preserveUnknownFields")) return undefined;
  const errors = [invalid("spec.preserveUnknownFields", true, "must be false")];
  objectsIn(crd.spec, "versions").forEach((version, i) => {
    const schema = (version.schema as { openAPIV3Schema?: SchemaProps } | undefined)?.openAPIV3Schema;
    if (schema === undefined) return;
    addErrors(errors, validateStructural(schema, `spec.versions[${i}].schema.openAPIV3Schema`));
  });
  const texts = errors.map(textOf);
  const message = texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`;
  return { type: "NonStructuralSchema", status: "True", reason: "Violations", message };
}
