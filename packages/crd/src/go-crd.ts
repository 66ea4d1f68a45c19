/**
 * Parts of a CRD as kube-apiserver prints them in field errors: its internal Go type, with every field
 * written and the parts common to all versions at the top level.
 */
import type { JsonObject, JsonValue } from "@quorate/object";
import type { RuleProps, SchemaProps } from "./schema-props.ts";

/** `spec.versions`; `isShared` says which parts are at the top level. */
export function goVersions(versions: readonly JsonObject[], isShared: (part: string) => boolean): JsonValue {
  const part = (version: JsonObject, key: string): JsonValue =>
    isShared(key) ? null : (version[key] ?? null);
  return versions.map((version) => {
    const schema = part(version, "schema") as { openAPIV3Schema?: SchemaProps } | null;
    return {
      Name: version.name ?? "",
      Served: version.served ?? false,
      Storage: version.storage ?? false,
      Deprecated: version.deprecated ?? false,
      DeprecationWarning: version.deprecationWarning ?? null,
      Schema: schema && { OpenAPIV3Schema: schema.openAPIV3Schema ? goSchema(schema.openAPIV3Schema) : null },
      Subresources: part(version, "subresources"),
      AdditionalPrinterColumns: part(version, "additionalPrinterColumns"),
      SelectableFields: part(version, "selectableFields"),
    };
  });
}

/** One rule. */
export function goRule(rule: RuleProps): JsonValue {
  return {
    Rule: rule.rule ?? "",
    Message: rule.message ?? "",
    MessageExpression: rule.messageExpression ?? "",
    Reason: rule.reason ?? null,
    FieldPath: rule.fieldPath ?? "",
    OptionalOldSelf: rule.optionalOldSelf ?? null,
  };
}

/** A schema. */
export function goSchema(schema: SchemaProps): JsonValue {
  const schemas = (list: readonly SchemaProps[] | undefined): JsonValue => list?.map(goSchema) ?? null;
  const named = (map: Readonly<Record<string, SchemaProps>> | undefined): JsonValue =>
    map === undefined
      ? null
      : Object.fromEntries(
          Object.keys(map)
            .sort()
            .map((name) => [name, goSchema(map[name]!)]),
        );
  const orBool = (value: boolean | SchemaProps | undefined): JsonValue => {
    if (value === undefined) return null;
    return typeof value === "object"
      ? { Allows: true, Schema: goSchema(value) }
      : { Allows: value, Schema: null };
  };
  const { items } = schema;
  return {
    ID: schema.id ?? "",
    Schema: schema.$schema ?? "",
    Ref: schema.$ref ?? null,
    Description: schema.description ?? "",
    Type: schema.type ?? "",
    Nullable: schema.nullable ?? false,
    Format: schema.format ?? "",
    Title: schema.title ?? "",
    Default: schema.default ?? null,
    Maximum: schema.maximum ?? null,
    ExclusiveMaximum: schema.exclusiveMaximum ?? false,
    Minimum: schema.minimum ?? null,
    ExclusiveMinimum: schema.exclusiveMinimum ?? false,
    MaxLength: schema.maxLength ?? null,
    MinLength: schema.minLength ?? null,
    Pattern: schema.pattern ?? "",
    MaxItems: schema.maxItems ?? null,
    MinItems: schema.minItems ?? null,
    UniqueItems: schema.uniqueItems ?? false,
    MultipleOf: schema.multipleOf ?? null,
    Enum: (schema.enum as JsonValue[] | undefined) ?? null,
    MaxProperties: schema.maxProperties ?? null,
    MinProperties: schema.minProperties ?? null,
    Required: (schema.required as string[] | undefined) ?? null,
    Items:
      items === undefined
        ? null
        : Array.isArray(items)
          ? { Schema: null, JSONSchemas: schemas(items) }
          : { Schema: goSchema(items as SchemaProps), JSONSchemas: null },
    AllOf: schemas(schema.allOf),
    OneOf: schemas(schema.oneOf),
    AnyOf: schemas(schema.anyOf),
    Not: schema.not ? goSchema(schema.not) : null,
    Properties: named(schema.properties),
    AdditionalProperties: orBool(schema.additionalProperties),
    PatternProperties: named(schema.patternProperties),
    Dependencies: null,
    AdditionalItems: orBool(schema.additionalItems),
    Definitions: named(schema.definitions),
    ExternalDocs: schema.externalDocs
      ? { Description: schema.externalDocs.description ?? "", URL: schema.externalDocs.url ?? "" }
      : null,
    Example: schema.example ?? null,
    XPreserveUnknownFields: schema["x-kubernetes-preserve-unknown-fields"] ?? null,
    XEmbeddedResource: schema["x-kubernetes-embedded-resource"] ?? false,
    XIntOrString: schema["x-kubernetes-int-or-string"] ?? false,
    XListMapKeys: (schema["x-kubernetes-list-map-keys"] as string[] | undefined) ?? null,
    XListType: schema["x-kubernetes-list-type"] ?? null,
    XMapType: schema["x-kubernetes-map-type"] ?? null,
    XValidations: schema["x-kubernetes-validations"]?.map(goRule) ?? null,
  };
}
