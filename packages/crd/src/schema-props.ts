/**
 * The schema of a custom resource as its CRD holds it: apiextensions' JSONSchemaProps, after the decoder has
 * checked it.
 */
import type { Int64, JsonValue } from "@quorate/object";

/** One of `x-kubernetes-validations`. */
export interface RuleProps {
  readonly rule: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly reason?: string;
  readonly fieldPath?: string;
  readonly optionalOldSelf?: boolean;
}

/** JSONSchemaProps. Fields that no CRD may use are listed so that validation can reject them. */
export interface SchemaProps {
  readonly id?: string;
  readonly $schema?: string;
  readonly $ref?: string;
  readonly description?: string;
  readonly title?: string;
  readonly type?: string;
  readonly format?: string;
  readonly nullable?: boolean;
  readonly default?: JsonValue;
  readonly example?: JsonValue;
  readonly externalDocs?: { readonly description?: string; readonly url?: string };
  readonly enum?: readonly JsonValue[];
  readonly minimum?: number | bigint;
  readonly exclusiveMinimum?: boolean;
  readonly maximum?: number | bigint;
  readonly exclusiveMaximum?: boolean;
  readonly multipleOf?: number | bigint;
  readonly minLength?: Int64;
  readonly maxLength?: Int64;
  readonly pattern?: string;
  readonly minItems?: Int64;
  readonly maxItems?: Int64;
  readonly uniqueItems?: boolean;
  readonly minProperties?: Int64;
  readonly maxProperties?: Int64;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, SchemaProps>>;
  readonly additionalProperties?: boolean | SchemaProps;
  readonly items?: SchemaProps | readonly SchemaProps[];
  readonly additionalItems?: boolean | SchemaProps;
  readonly patternProperties?: Readonly<Record<string, SchemaProps>>;
  readonly definitions?: Readonly<Record<string, SchemaProps>>;
  readonly dependencies?: Readonly<Record<string, SchemaProps | readonly string[]>>;
  readonly allOf?: readonly SchemaProps[];
  readonly anyOf?: readonly SchemaProps[];
  readonly oneOf?: readonly SchemaProps[];
  readonly not?: SchemaProps;
  readonly "x-kubernetes-preserve-unknown-fields"?: boolean;
  readonly "x-kubernetes-embedded-resource"?: boolean;
  readonly "x-kubernetes-int-or-string"?: boolean;
  readonly "x-kubernetes-list-type"?: string;
  readonly "x-kubernetes-list-map-keys"?: readonly string[];
  readonly "x-kubernetes-map-type"?: string;
  readonly "x-kubernetes-validations"?: readonly RuleProps[];
}

/** The schema of all items; CRD validation rejects a list of schemas. */
export function itemsOf(props: SchemaProps): SchemaProps | undefined {
  const { items } = props;
  return items === undefined || Array.isArray(items) ? undefined : (items as SchemaProps);
}

/** The schema of additional properties, where there is one. */
export function additionalPropertiesOf(props: SchemaProps): SchemaProps | undefined {
  const additional = props.additionalProperties;
  return typeof additional === "object" ? additional : undefined;
}

/** Calls back for every schema inside of `props`, itself first; ends where `visit` says true. */
export function someSchema(props: SchemaProps | undefined, visit: (props: SchemaProps) => boolean): boolean {
  if (props === undefined) return false;
  if (visit(props)) return true;
  const { items, additionalItems, dependencies } = props;
  const lists = [props.allOf, props.anyOf, props.oneOf, Array.isArray(items) ? items : undefined];
  const maps = [props.properties, props.patternProperties, props.definitions, dependencies];
  const singles = [itemsOf(props), props.not, additionalPropertiesOf(props), additionalItems];
  return (
    singles.some((one) => typeof one === "object" && someSchema(one, visit)) ||
    lists.some((list) => list?.some((one: SchemaProps) => someSchema(one, visit))) ||
    maps.some((map) => {
      for (const name in map) {
        const one = map[name] as SchemaProps | readonly string[];
        if (!Array.isArray(one) && someSchema(one as SchemaProps, visit)) return true;
      }
      return false;
    })
  );
}
