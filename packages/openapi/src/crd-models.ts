/**
 * OpenAPI models of custom resources. Schemas are read from the stored CRDs when a document is requested, and
 * published unchanged plus the properties common to all kinds. What v2 can't express is left out of v2.
 */

import { additionalPropertiesOf, CustomKind, itemsOf, type SchemaProps } from "@quorate/crd";
import { type GroupVersionKind, type JsonObject, type JsonValue, jsonEqual, setOwn } from "@quorate/object";
import type { SchemaRegistry, TypeName } from "@quorate/schema";
import type { Dialect } from "./dialect.ts";

/** What a model stands for. */
export interface CrdModel {
  readonly kind: CustomKind;
  /** The list of such objects. */
  readonly isList: boolean;
}

/** The properties that the objects of every kind have, in the dialect of the document. */
export interface SharedProperties {
  readonly apiVersion: JsonObject;
  readonly kind: JsonObject;
  readonly metadata: JsonObject;
}

const JUNCTORS = ["allOf", "oneOf", "anyOf", "not"] as const;
const PRESERVES = "x-kubernetes-preserve-unknown-fields";
const INT_OR_STRING = [{ type: "integer" }, { type: "string" }];

/** `cert-manager.io`, `v1`, `Issuer` -> `io.cert-manager.v1.Issuer`. */
export function crdModelName({ group, version, kind }: GroupVersionKind): TypeName {
  return `${group.split(".").reverse().join(".")}.${version}.${kind}`;
}

/** By the served groups, which a change of a CRD replaces. */
const modelsByGroups = new WeakMap<object, ReadonlyMap<TypeName, CrdModel>>();

/** All models of custom resources by name; shared by the documents of all groups. */
export function crdModels(schema: SchemaRegistry): ReadonlyMap<TypeName, CrdModel> {
  const known = modelsByGroups.get(schema.groups());
  if (known !== undefined) return known;
  const models = new Map<TypeName, CrdModel>();
  for (const { group, version, kind: name, customKind } of schema.crdResources()) {
    if (!(customKind instanceof CustomKind)) continue;
    const { listKind } = customKind.crd;
    models.set(crdModelName({ group, version, kind: name }), { kind: customKind, isList: false });
    models.set(crdModelName({ group, version, kind: listKind }), { kind: customKind, isList: true });
  }
  modelsByGroups.set(schema.groups(), models);
  return models;
}

/** The schema of an object of a custom resource. */
export function objectModel(kind: CustomKind, shared: SharedProperties, dialect: Dialect): JsonObject {
  const { group, kind: name } = kind.crd;
  const props = kind.readSchema();
  const names = { "x-kubernetes-group-version-kind": [{ group, kind: name, version: kind.version }] };
  const keepsAll = kind.crd.preservesUnknown || props?.[PRESERVES] === true;
  if (props === undefined || (dialect === "v2" && keepsAll)) return { type: "object", ...names };
  const model = published(props, shared, dialect);
  const selectable = kind.selectableFields();
  return {
    ...model,
    properties: { ...(model.properties as JsonObject | undefined), ...shared },
    ...names,
    ...(selectable.length === 0
      ? {}
      : { "x-kubernetes-selectable-fields": selectable.map((fieldPath) => ({ fieldPath })) }),
  };
}

/** The schema of a list of them; `item` refers to the object's model. */
export function listModel(
  { crd, version }: CustomKind,
  shared: SharedProperties,
  item: JsonObject,
): JsonObject {
  const { group, kind, listKind, plural } = crd;
  const more = "https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md";
  return {
    description: `${listKind} is a list of ${kind}`,
    type: "object",
    required: ["items"],
    properties: {
      ...shared,
      items: { description: `List of ${plural}. More info: ${more}`, type: "array", items: item },
    },
    "x-kubernetes-group-version-kind": [{ group, kind: listKind, version }],
  };
}

function published(props: SchemaProps, shared: SharedProperties, dialect: Dialect): JsonObject {
  const out = { ...props } as JsonObject;
  if (dialect === "v2") narrow(out, props);
  else if (props["x-kubernetes-int-or-string"]) spellOutIntOrString(out, props);
  const items = out.items === undefined ? undefined : itemsOf(props);
  if (items !== undefined) out.items = published(items, shared, dialect);
  const additional = additionalPropertiesOf(props);
  if (additional !== undefined) out.additionalProperties = published(additional, shared, dialect);
  if (out.properties !== undefined) {
    const properties: JsonObject = {};
    for (const name in props.properties)
      setOwn(properties, name, published(props.properties[name]!, shared, dialect));
    out.properties = properties;
  }
  const isEmbedded = props["x-kubernetes-embedded-resource"] === true;
  if (!isEmbedded || (dialect === "v2" && props[PRESERVES])) return out;
  const required = new Set([...(props.required ?? []), "kind", "apiVersion"]);
  return {
    ...out,
    properties: { ...(out.properties as JsonObject | undefined), ...shared },
    required: [...required],
  };
}

/** Compat: validators and code generators that don't know the extension would take any type. */
function spellOutIntOrString(out: JsonObject, { anyOf = [], allOf = [] }: SchemaProps): void {
  if ([anyOf, allOf[0]?.anyOf ?? []].some((one) => jsonEqual(one as JsonValue, INT_OR_STRING))) return;
  if (anyOf.length === 0) out.anyOf = INT_OR_STRING;
  else out.allOf = [{ anyOf: INT_OR_STRING }, ...(allOf as JsonValue[])];
}

/** What OpenAPI v2 can't express is left out, so that old clients accept more rather than less. */
function narrow(out: JsonObject, props: SchemaProps): void {
  for (const key of [...JUNCTORS, "default"]) delete out[key];
  if (props.nullable) for (const key of ["type", "nullable", "items", "properties"]) delete out[key];
  if (props[PRESERVES]) for (const key of ["items", "properties"]) delete out[key];
  if (out.type === "array" && out.items === undefined) delete out.type;
  if (props[PRESERVES] && out.type === "object") delete out.type;
  const isNullable = (name: JsonValue) => props.properties?.[String(name)]?.nullable === true;
  const required = additionalPropertiesOf(props)?.nullable
    ? []
    : (props.required ?? []).filter((name) => !isNullable(name));
  if (required.length === 0) delete out.required;
  else out.required = required;
}
