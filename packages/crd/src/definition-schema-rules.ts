/** All rules of one schema in a definition, in the order in which the reference asks them. */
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
import { addFindings, FINDINGS_MAX } from "./add-findings.ts";
import { validateDefaults } from "./default-rules.ts";
import type { DefinitionCondition } from "./definition-approval.ts";
import { validateRules } from "./definition-rule-costs.ts";
import { goSchema } from "./go-definition.ts";
import { SchemaNode } from "./schema-node.ts";
import { type SchemaProps, someSchema } from "./schema-props.ts";
import { validateSchema } from "./schema-rules.ts";
import { validateStructural } from "./structural-rules.ts";

/** What else matters for a schema. */
export interface SchemaCircumstances {
  /** Whether a version with this schema has the status subresource. */
  readonly hasStatus: boolean;
  /** The schema that the version had before an update. */
  readonly before: SchemaProps | undefined;
  /** It need not be structural: see `mayStayLoose`. */
  readonly mayBeLoose: boolean;
}

/** What a schema may not have at its root beside a status subresource: its status is validated by itself. */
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

/** Findings about the schema of a version; `path` is that of what holds it. */
export function validateDefinitionSchema(
  schema: SchemaProps,
  path: string,
  { hasStatus, before, mayBeLoose }: SchemaCircumstances,
): FieldError[] {
  const at = `${path}.openAPIV3Schema`;
  const errors: FieldError[] = hasStatus ? rootErrors(schema, at) : [];
  // What was accepted once is not judged anew: most updates change something else.
  if (before !== undefined && jsonEqual(schema as JsonObject, before as JsonObject)) return errors;
  if (schema.nullable) errors.push(forbidden(`${at}.nullable`, "nullable cannot be true at the root"));
  let isStructural = false;
  const unsupported = UNSUPPORTED.find((key) => schema[key]);
  if (unsupported === undefined && !mayBeLoose) {
    const structural = validateStructural(schema, at);
    const found = structural.length > 0 ? structural : validateDefaults(new SchemaNode(schema), at);
    isStructural = found.length === 0;
    addFindings(errors, found);
  }
  const others = validateSchema(schema, at);
  addFindings(errors, others);
  if (errors.length === 0 && !mayBeLoose && someSchema(schema, ({ $schema }) => Boolean($schema))) {
    return [invalid(at, "", "OpenAPIV3Schema 'schema' is not supported")];
  }
  if (!isStructural || errors.length >= FINDINGS_MAX) return errors;
  const faulty = others.map(({ field }) => field);
  return errors.concat(validateRules(schema, at, faulty));
}

/** Schemas of old that were not structural may stay so, until one of them uses an extension. */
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

/** What a definition of old, which keeps unknown fields, lacks to be structural; undefined where it is. */
export function structuralCondition(definition: KubernetesObject): DefinitionCondition | undefined {
  // New ones are refused unless they are structural.
  if (!isTrueIn(definition.spec, "preserveUnknownFields")) return undefined;
  const errors = [invalid("spec.preserveUnknownFields", true, "must be false")];
  objectsIn(definition.spec, "versions").forEach((version, i) => {
    const schema = (version.schema as { openAPIV3Schema?: SchemaProps } | undefined)?.openAPIV3Schema;
    if (schema === undefined) return;
    addFindings(errors, validateStructural(schema, `spec.versions[${i}].schema.openAPIV3Schema`));
  });
  const texts = errors.map(textOf);
  const message = texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`;
  return { type: "NonStructuralSchema", status: "True", reason: "Violations", message };
}
