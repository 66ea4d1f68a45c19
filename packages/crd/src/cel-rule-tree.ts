/**
 * The CEL rules of a schema as a tree, so that validation visits only values with rules. An expression sees
 * its value in the type that the schema gives it; where no type can be derived, the rules are left out.
 */
import { escapeName, type Shape, shapeOfSchema } from "@quorate/cel";
import { CompiledRule, type Libraries } from "./compiled-cel-rule.ts";
import { additionalPropertiesOf, itemsOf, type SchemaProps } from "./schema-props.ts";

/** The rules of a value and of what is below it. */
export interface RuleNode {
  readonly schema: SchemaProps;
  /** The fewest bytes that the value takes. */
  readonly minBytes: number;
  readonly rules: readonly CompiledRule[];
  readonly properties: ReadonlyMap<string, RuleNode>;
  readonly additional: RuleNode | undefined;
  readonly items: RuleNode | undefined;
}

/** The rules of a whole object; undefined where the schema has none. */
export function ruleTree(schema: SchemaProps, libraries: Libraries): RuleNode | undefined {
  if (!hasRules(schema)) return undefined;
  return nodeOf(schema, shapeOfSchema(schema as never, { isResource: true }), libraries);
}

function nodeOf(schema: SchemaProps, shape: Shape | undefined, libraries: Libraries): RuleNode | undefined {
  if (shape === undefined) return undefined;
  const rules = (schema["x-kubernetes-validations"] ?? []).map(
    (props) => new CompiledRule(props, schema, shape, libraries),
  );
  const properties = new Map<string, RuleNode>();
  for (const name in schema.properties) {
    const property = schema.properties[name]!;
    if (!hasRules(property)) continue;
    const escaped = escapeName(name);
    // A field that CEL can't name still has its own rules.
    const own = escaped === undefined ? shapeOfSchema(property as never) : shape.fields?.get(escaped)?.shape;
    const node = nodeOf(property, own, libraries);
    if (node !== undefined) properties.set(name, node);
  }
  const additional = additionalPropertiesOf(schema);
  const items = itemsOf(schema);
  const below = (part: SchemaProps | undefined) =>
    part !== undefined && hasRules(part) ? nodeOf(part, shape.element, libraries) : undefined;
  return {
    schema,
    minBytes: shape.minBytes,
    rules,
    properties,
    additional: below(additional),
    items: below(items),
  };
}

const known = new WeakMap<SchemaProps, boolean>();

function hasRules(schema: SchemaProps): boolean {
  let has = known.get(schema);
  if (has === undefined) {
    const parts = [
      itemsOf(schema),
      additionalPropertiesOf(schema),
      ...Object.values(schema.properties ?? {}),
    ];
    const isRuled = (schema["x-kubernetes-validations"]?.length ?? 0) > 0;
    has = isRuled || parts.some((part) => part !== undefined && hasRules(part));
    known.set(schema, has);
  }
  return has;
}
