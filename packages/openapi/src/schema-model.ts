/**
 * A struct of the tables as an OpenAPI schema, in both published dialects: v3 (with defaults; a `$ref` with
 * siblings is wrapped in `allOf`) and v2 (no defaults; siblings stay beside the `$ref`).
 */
import type { CustomKind } from "@quorate/crd";
import type { JsonObject, JsonValue } from "@quorate/object";
import type { FieldTable, SchemaRegistry, TypeName, TypeTable, ValueTable } from "@quorate/schema";
import {
  type CrdModel,
  crdModelName,
  crdModels,
  listModel,
  objectModel,
  type SharedProperties,
} from "./crd-models.ts";
import type { Descriptions } from "./descriptions.ts";
import type { Dialect } from "./dialect.ts";

const REFERENCE_PREFIX: Readonly<Record<Dialect, string>> = {
  v2: "#/definitions/",
  v3: "#/components/schemas/",
};

/** `{ $ref }` to a model. */
export function referenceTo(model: TypeName, dialect: Dialect): JsonObject {
  return { $ref: REFERENCE_PREFIX[dialect] + model };
}

const ZEROS: Readonly<Partial<Record<ValueTable["type"], JsonValue>>> = {
  string: "",
  bool: false,
  int32: 0,
  int64: 0,
  double: 0,
};

/** Gives the items of a list or map their zero value as default. */
function addItemDefaults(out: JsonObject, { type, elem }: ValueTable): void {
  if (elem === undefined) return;
  const key = type === "list" ? "items" : "additionalProperties";
  const item = { ...(out[key] as JsonObject) };
  addItemDefaults(item, elem);
  const zero = ZEROS[elem.type];
  if (elem.type === "struct") out[key] = { default: {}, allOf: [item] };
  else out[key] = zero === undefined ? item : { ...item, default: zero };
}

/** Collects the schemas of models and of everything they refer to. */
export class SchemaCollector {
  readonly schemas: Record<string, JsonObject> = {};
  /** Of v2, which has those of all CRDs: the large models. In `schemas` they are empty. */
  readonly deferred = new Map<TypeName, { readonly kind: CustomKind; build(): JsonObject }>();
  readonly #schema: SchemaRegistry;
  readonly #descriptions: Descriptions;
  readonly #dialect: Dialect;
  readonly #kinds: ReadonlyMap<TypeName, readonly JsonObject[]>;
  readonly #defined: ReadonlyMap<TypeName, CrdModel>;

  constructor(
    schema: SchemaRegistry,
    descriptions: Descriptions,
    dialect: Dialect,
    kinds: ReadonlyMap<TypeName, readonly JsonObject[]>,
  ) {
    this.#schema = schema;
    this.#descriptions = descriptions;
    this.#dialect = dialect;
    this.#kinds = kinds;
    this.#defined = crdModels(schema);
  }

  /** Adds a model unless it is there, and gives a reference to it. */
  reference(model: TypeName): JsonObject {
    if (!Object.hasOwn(this.schemas, model)) {
      this.schemas[model] = {};
      this.schemas[model] =
        this.#leaf(model) ?? this.#crdModel(model) ?? this.#struct(this.#schema.resolve(model));
    }
    return referenceTo(model, this.#dialect);
  }

  #crdModel(name: TypeName): JsonObject | undefined {
    const model = this.#defined.get(name);
    if (model === undefined) return undefined;
    const { kind, isList } = model;
    const shared = this.#sharedProperties(isList ? "PodList" : "ConfigMap");
    if (!isList) {
      const build = () => objectModel(kind, shared, this.#dialect);
      if (this.#dialect === "v3") return build();
      this.deferred.set(name, { kind, build });
      return {};
    }
    const { group, kind: itemKind } = kind.crd;
    const item = crdModelName({ group, version: kind.version, kind: itemKind });
    return listModel(kind, shared, this.reference(item));
  }

  /** What all kinds have alike is written as for a built-in one. */
  #sharedProperties(kind: string): SharedProperties {
    const type = this.#schema.typeOf({ group: "", version: "v1", kind });
    const texts = this.#textsOf(type).fields;
    const of = (name: string) => {
      const { openApiDefault: _default, ...field } = type.byName.get(name)!;
      return this.#property(field, texts.get(name) ?? "");
    };
    return { apiVersion: of("apiVersion"), kind: of("kind"), metadata: of("metadata") };
  }

  #leaf(model: TypeName): JsonObject | undefined {
    const leaf = this.#descriptions.leaf(model, this.#dialect);
    return leaf === undefined ? undefined : { ...leaf };
  }

  #struct(type: TypeTable): JsonObject {
    const out: JsonObject = {};
    const texts = this.#textsOf(type);
    if (texts.own !== "") out.description = texts.own;
    out.type = "object";
    const required = type.fields.filter((field) => field.required).map((field) => field.name);
    if (required.length > 0) out.required = required;
    const properties: JsonObject = {};
    for (const field of [...type.fields].sort((a, b) => (a.name < b.name ? -1 : 1))) {
      properties[field.name] = this.#property(field, texts.fields.get(field.name) ?? "");
    }
    if (type.fields.length > 0) out.properties = properties;
    const kinds = this.#kinds.get(type.name);
    if (kinds !== undefined) out["x-kubernetes-group-version-kind"] = [...kinds];
    if (type.mapType !== undefined) out["x-kubernetes-map-type"] = type.mapType;
    if (type.unions !== undefined) out["x-kubernetes-unions"] = type.unions as JsonValue;
    return out;
  }

  /**
   * Descriptions of own fields come in the order of the table; embedded fields have theirs with the embedded
   * struct.
   */
  #textsOf(type: TypeTable): { own: string; fields: Map<string, string> } {
    const texts = this.#descriptions.textsOf(type.name);
    const fields = new Map<string, string>();
    let position = 1;
    for (const field of type.fields) {
      if (field.embeddedIn === undefined) fields.set(field.name, texts[position++] ?? "");
    }
    for (const slot of type.embedded) {
      for (const [name, text] of this.#textsOf(this.#schema.resolve(slot)).fields) fields.set(name, text);
    }
    return { own: texts[0] ?? "", fields };
  }

  #property(field: FieldTable, description: string): JsonObject {
    const out: JsonObject = {};
    const hasEnums = this.#schema.gates.isEnabled("OpenAPIEnums");
    const text = hasEnums ? description : description.split("Possible enum values:")[0]!.trim();
    if (text !== "") out.description = text;
    const isV3 = this.#dialect === "v3";
    Object.assign(out, this.#value(field.value));
    if (isV3 && !this.#schema.gates.hasChange("OpenAPIItemsWithoutDefaults"))
      addItemDefaults(out, field.value);
    const isDefaulted = isV3 && field.openApiDefault !== undefined;
    if (isDefaulted) out.default = field.openApiDefault as JsonValue;
    if (field.enum !== undefined && hasEnums) this.#addEnum(out, field.enum);
    if (field.listMapKeys !== undefined) out["x-kubernetes-list-map-keys"] = [...field.listMapKeys];
    if (field.listType !== undefined) out["x-kubernetes-list-type"] = field.listType;
    if (field.mapType !== undefined) out["x-kubernetes-map-type"] = field.mapType;
    if (field.patchMergeKey !== undefined) out["x-kubernetes-patch-merge-key"] = field.patchMergeKey;
    if (field.patchStrategy !== undefined) out["x-kubernetes-patch-strategy"] = field.patchStrategy.join(",");
    const reference = out.$ref;
    if (isV3 && reference !== undefined && Object.keys(out).length > 1) {
      delete out.$ref;
      out.allOf = [{ $ref: reference }];
    }
    return out;
  }

  #addEnum(out: JsonObject, texts: readonly string[]): void {
    const holder = (out.items ?? out.additionalProperties ?? out) as JsonObject;
    holder.enum = [...texts];
  }

  #value(value: ValueTable): JsonObject {
    switch (value.type) {
      case "string":
        return { type: "string" };
      case "bool":
        return { type: "boolean" };
      case "int32":
      case "int64":
        return { type: "integer", format: value.type };
      case "double":
        return { type: "number", format: "double" };
      case "bytes":
        return { type: "string", format: "byte" };
      case "list":
        return { type: "array", items: this.#value(value.elem!) };
      case "map":
        return { type: "object", additionalProperties: this.#value(value.elem!) };
      default:
        return value.ref === undefined ? { type: "object" } : this.reference(value.ref);
    }
  }
}
