/** The list- and map-valued fields of the built-in kinds: each once, in the first kind that has its type. */
import type { JsonObject, JsonValue } from "@quorate/object";
import { apiVersionOf, type FieldTable, type ResourceTable, type TypeName } from "@quorate/schema";
import { SCHEMA, sampleKey, sampleStruct, sampleValue } from "./sample-value.ts";
import { NAMESPACE } from "./scenario.ts";

/** Kinds that lend their types to others come first, for their own rules are the strictest. */
const FIRST = ["configmaps", "persistentvolumeclaims", "pods", "jobs"];

/** One such field. */
export interface KindPart {
  readonly resource: ResourceTable;
  /** From the object down to the field itself. */
  readonly path: readonly FieldTable[];
}

function* partsOf(resource: ResourceTable, seen: Set<TypeName>): Iterable<KindPart> {
  const waiting = [{ type: SCHEMA.typeOf(resource), above: [] as readonly FieldTable[] }];
  // Breadth first, so that a type is met at its shortest path.
  for (const { type, above } of waiting) {
    for (const field of type.fields) {
      const path = [...above, field];
      if (field.value.elem !== undefined) yield { resource, path };
      const { type: shape, ref } = field.value.elem ?? field.value;
      if (shape !== "struct" || seen.has(ref!)) continue;
      seen.add(ref!);
      waiting.push({ type: SCHEMA.resolve(ref!), above: path });
    }
  }
}

/** Of all resources that can be created. */
export function* kindParts(): Iterable<KindPart> {
  const rank = ({ resource }: ResourceTable) =>
    FIRST.includes(resource) ? FIRST.indexOf(resource) : FIRST.length;
  const resources = [...SCHEMA.resources()].filter(({ verbs }) => verbs.includes("create"));
  const seen = new Set<TypeName>();
  for (const resource of resources.sort((a, b) => rank(a) - rank(b))) yield* partsOf(resource, seen);
}

/** Where the resource's objects are created. */
export function collectionPath({ group, version, namespaced, resource }: ResourceTable): string {
  const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  return `${root}${namespaced ? `/namespaces/${NAMESPACE}` : ""}/${resource}`;
}

/** The smallest object of a resource. */
export function sampleObject(resource: ResourceTable, name: string): JsonObject {
  const type = SCHEMA.typeOf(resource);
  const specField = type.byName.get("spec");
  const object: JsonObject = {
    apiVersion: apiVersionOf(resource.group, resource.version),
    kind: resource.kind,
    metadata: { name },
    ...sampleStruct(type.name, 0),
    ...(specField && { spec: sampleValue(specField, 0) }),
  };
  if (resource.kind === "APIService") {
    return {
      ...object,
      metadata: { name: `v1.${name}.io` },
      spec: { ...(object.spec as JsonObject), group: `${name}.io` },
    };
  }
  if (resource.kind !== "CustomResourceDefinition") return { ...object, metadata: { name } };
  const spec = { group: `${name}.io`, scope: "Namespaced", names: { plural: "things", kind: "Thing" } };
  return {
    ...object,
    metadata: { name: `things.${name}.io` },
    spec: { ...(object.spec as JsonObject), ...spec },
  };
}

/** `holder` with `value` at the end of `path`; lists and maps on the way have one sample item. */
export function withPart(
  holder: JsonObject,
  [field, ...below]: readonly FieldTable[],
  value: JsonValue,
): JsonObject {
  const { name, value: type } = field!;
  if (below.length === 0) return { ...holder, [name]: value };
  if (type.elem === undefined) {
    return {
      ...holder,
      [name]: withPart((holder[name] ?? sampleValue(field!, 0)) as JsonObject, below, value),
    };
  }
  const [first = sampleValue(field!, 0, type.elem)] = Object.values((holder[name] ?? []) as JsonValue[]);
  const item = withPart(first as JsonObject, below, value);
  return { ...holder, [name]: type.type === "list" ? [item] : { [sampleKey(type, 0)]: item } };
}
