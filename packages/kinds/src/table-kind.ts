/** A built-in kind: what the generated tables say, with the kind's own rules, columns and conversions. */
import {
  formatLabelSelector,
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFromSet,
  type MergeType,
  numberIn,
  objectIn,
  type PatchSchema,
} from "@quorate/object";
import type {
  DefaultsContext,
  Kind,
  KindStrategy,
  Printer,
  ResourceTable,
  ScaleAccess,
  SchemaRegistry,
  TypeTable,
} from "@quorate/schema";
import { type CheckedObject, checkObject, mergeTypeOf, patchSchemaOf } from "@quorate/schema";
import { applyDefaults } from "./apply-defaults.ts";

import { convert, messageConversion } from "./convert.ts";
import { printerOf } from "./printer.ts";
import { selectableField } from "./selectable-field.ts";
import { strategyFor } from "./strategy-for.ts";

/** The kind that the tables of `schema` describe under a name. */
export function tableKind(schema: SchemaRegistry, name: GroupVersionKind): Kind {
  return new TableKind(schema, name);
}

class TableKind implements Kind {
  readonly #schema: SchemaRegistry;
  readonly #name: GroupVersionKind;
  readonly #resource: ResourceTable | undefined;
  #type: TypeTable | undefined;
  #patchSchema: PatchSchema | undefined;
  #printer: Printer | undefined;
  #strategy: KindStrategy | undefined;
  readonly scale: ScaleAccess = replicasAccess;
  readonly fieldText: Kind["fieldText"] = (valueAt, field) =>
    selectableField(this.#name.kind, valueAt, field);

  constructor(schema: SchemaRegistry, name: GroupVersionKind) {
    this.#schema = schema;
    this.#name = name;
    this.#resource = schema.findResourceOfKind(name.group, name.version, name.kind);
  }

  check(value: unknown): CheckedObject {
    return checkObject(this.#struct, value, this.#resolve);
  }

  applyDefaults(object: JsonObject, { now }: Pick<DefaultsContext, "now">): void {
    applyDefaults(this.#struct, object, this.#resolve, { now, gates: this.#schema.gates });
  }

  get patchSchema(): PatchSchema {
    this.#patchSchema ??= patchSchemaOf(this.#struct, this.#resolve);
    return this.#patchSchema;
  }

  get mergeType(): MergeType {
    return mergeTypeOf(this.#struct, this.#resolve);
  }

  get hasProtobuf(): boolean {
    return (this.#schema.findType(this.#name)?.proto.length ?? 0) > 0;
  }

  get printer(): Printer {
    this.#printer ??= printerOf(this.#name, this.#schema.gates);
    return this.#printer;
  }

  get strategy(): KindStrategy {
    this.#strategy ??= strategyFor(
      this.#resource!,
      {
        type: this.#struct,
        resolve: this.#resolve,
        fromStorage: (object) => this.fromStorage(object),
      },
      this.#schema.differences,
    );
    return this.#strategy;
  }

  fromStorage(object: KubernetesObject): KubernetesObject {
    return this.#converted(object, this.#name);
  }

  get messageFromStorage(): Kind["messageFromStorage"] {
    return this.#resource && messageConversion(this.#schema, this.#resource);
  }

  toStorage(object: KubernetesObject): KubernetesObject {
    const storage = this.#resource?.storage;
    return storage === undefined ? object : this.#converted(object, storage);
  }

  #converted(object: KubernetesObject, to: { group: string; version: string }): KubernetesObject {
    return convert(this.#schema, object as unknown as JsonObject, to) as unknown as KubernetesObject;
  }

  get #struct(): TypeTable {
    this.#type ??= this.#schema.typeOf(this.#name);
    return this.#type;
  }

  readonly #resolve = (ref: string): TypeTable => this.#schema.resolve(ref);
}

/** All built-in kinds with a scale keep it at the same place. */
const replicasAccess: ScaleAccess = {
  read: (object) => ({
    replicas: numberIn(object.spec, "replicas"),
    statusReplicas: numberIn(object.status, "replicas"),
    selector: selectorText(object),
  }),
  write: (object, replicas) => {
    object.spec ??= {};
    object.spec.replicas = replicas;
  },
};

/** Replication controllers select by plain labels. */
function selectorText(object: KubernetesObject): string {
  const selector = objectIn(object.spec, "selector");
  if (object.kind !== "ReplicationController") return formatLabelSelector(selector as LabelSelectorSpec);
  return labelSelectorFromSet(selector as Record<string, string>).toString();
}
