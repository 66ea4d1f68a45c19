/**
 * The rules of a schema where they stand, so that validation visits nothing else. Expressions see a value in
 * the type that the schema gives it; where a schema says too little for a type, its rules are not there.
 */
import { escapeName, type Shape, shapeOfSchema } from "@quorate/cel";
import { CompiledRule } from "./compiled-rule.ts";
import { furtherOf, itemsOf, type SchemaProps } from "./schema-props.ts";

/** The rules of a value and of what is below it. */
export interface RuleNode {
  readonly schema: SchemaProps;
  /** The fewest bytes that the value takes. */
  readonly minBytes: number;
  readonly rules: readonly CompiledRule[];
  readonly properties: ReadonlyMap<string, RuleNode>;
  readonly further: RuleNode | undefined;
  readonly items: RuleNode | undefined;
}

/** The rules of a whole object; undefined where the schema has none. */
export function ruleTree(schema: SchemaProps, isStored: boolean): RuleNode | undefined {
  if (!hasRules(schema)) return undefined;
  return nodeOf(schema, shapeOfSchema(schema as never, { isResource: true }), isStored);
}

function nodeOf(schema: SchemaProps, shape: Shape | undefined, isStored: boolean): RuleNode | undefined {
  if (shape === undefined) return undefined;
  const rules = (schema["x-kubernetes-validations"] ?? []).map(
    (props) => new CompiledRule(props, schema, shape, isStored),
  );
  const properties = new Map<string, RuleNode>();
  for (const name in schema.properties) {
    const property = schema.properties[name]!;
    if (!hasRules(property)) continue;
    const escaped = escapeName(name);
    // A field that expressions can't name has rules of its own all the same.
    const own = escaped === undefined ? shapeOfSchema(property as never) : shape.fields?.get(escaped)?.shape;
    const node = nodeOf(property, own, isStored);
    if (node !== undefined) properties.set(name, node);
  }
  const further = furtherOf(schema);
  const items = itemsOf(schema);
  const below = (part: SchemaProps | undefined) =>
    part !== undefined && hasRules(part) ? nodeOf(part, shape.element, isStored) : undefined;
  return {
    schema,
    minBytes: shape.minBytes,
    rules,
    properties,
    further: below(further),
    items: below(items),
  };
}

const known = new WeakMap<SchemaProps, boolean>();

function hasRules(schema: SchemaProps): boolean {
  let has = known.get(schema);
  if (has === undefined) {
    const parts = [itemsOf(schema), furtherOf(schema), ...Object.values(schema.properties ?? {})];
    const isRuled = (schema["x-kubernetes-validations"]?.length ?? 0) > 0;
    has = isRuled || parts.some((part) => part !== undefined && hasRules(part));
    known.set(schema, has);
  }
  return has;
}
