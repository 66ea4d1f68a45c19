/**
 * A TypeTable prepared for protobuf: tags instead of numbers, and for each the place of its field in the JSON
 * object. References are resolved on first use.
 */
import {
  BOOL,
  BYTES,
  DOUBLE,
  type FieldPlan,
  INT,
  LIST,
  MAP,
  planOf,
  RAW,
  type Resolve,
  STRUCT,
  type TypePlan,
  type ValuePlan,
} from "../decode/type-plan.ts";
import type { ProtoSlot, TypeTable } from "../kind.ts";

/** Wire types. */
export const VARINT = 0,
  FIXED64 = 1,
  DELIMITED = 2,
  GROUP_START = 3,
  GROUP_END = 4,
  FIXED32 = 5;

/** How one value is encoded. */
export class ProtoValue {
  readonly plan: ValuePlan;
  readonly code: number;
  readonly elem: ProtoValue | undefined;
  readonly wire: number;
  readonly isSkipped: boolean;
  readonly #resolve: Resolve;
  #struct: ProtoPlan | undefined;

  constructor(plan: ValuePlan, resolve: Resolve) {
    const { code, elem } = plan;
    this.plan = plan;
    this.code = code;
    this.isSkipped = plan.table.isSkipped === true;
    this.elem = elem && new ProtoValue(elem, resolve);
    this.wire = code === INT || code === BOOL ? VARINT : code === DOUBLE ? FIXED64 : DELIMITED;
    this.#resolve = resolve;
  }

  /** The struct, or JSONSchemaProps for the unions of apiextensions. */
  get struct(): ProtoPlan {
    this.#struct ??= protoPlanOf(this.plan.struct.type, this.#resolve);
    return this.#struct;
  }
}

/** A field of a message. */
export class ProtoField {
  readonly plan: FieldPlan;
  /** Among the fields of the JSON object. */
  readonly index: number;
  readonly value: ProtoValue;
  /** A list or map whose items each have the field's tag. */
  readonly isRepeated: boolean;
  /** What is not a pointer, list, map or byte string is written even when absent. */
  readonly isAlwaysWritten: boolean;
  /** It can be large, and so a lazy field. */
  readonly mayBeLazy: boolean;
  readonly tag: number;
  readonly embedded = undefined;

  constructor(number: number, plan: FieldPlan, resolve: Resolve) {
    this.plan = plan;
    this.index = plan.index;
    this.value = new ProtoValue(plan, resolve);
    const isList = plan.code === LIST && !plan.table.wrapped;
    this.isRepeated = isList || plan.code === MAP;
    this.isAlwaysWritten = !plan.pointer && plan.code < LIST && plan.code !== BYTES;
    const { code } = plan.elem ?? plan;
    this.mayBeLazy = code === STRUCT || code === RAW;
    this.tag = number * 8 + (isList ? this.value.elem! : this.value).wire;
  }
}

/** An embedded struct: a message of its own in protobuf, whose fields are in the outer JSON object. */
interface EmbeddedStruct {
  readonly tag: number;
  readonly embedded: ProtoMessage;
}

/** The entries of a message. */
export interface ProtoMessage {
  /** Ascending by number. */
  readonly entries: readonly (ProtoField | EmbeddedStruct)[];
  readonly byNumber: readonly (ProtoField | EmbeddedStruct | undefined)[];
}

/** A struct as a message. */
export class ProtoPlan {
  readonly json: TypePlan;
  readonly message: ProtoMessage;
  /** In the order of the JSON object; undefined for `kind` and `apiVersion`, which no message has. */
  readonly fields: (ProtoField | undefined)[];
  readonly byName = new Map<string, ProtoField>();

  constructor(type: TypeTable, resolve: Resolve) {
    this.json = planOf(type, resolve);
    this.fields = type.fields.map(() => undefined);
    this.message = this.#messageOf(type.proto, resolve);
  }

  #messageOf(slots: readonly ProtoSlot[], resolve: Resolve): ProtoMessage {
    const entries: (ProtoField | EmbeddedStruct)[] = [];
    for (const { number, field, embedded } of slots) {
      if (embedded !== undefined) {
        const inner = this.#messageOf(resolve(embedded).proto, resolve);
        entries.push({ tag: number * 8 + DELIMITED, embedded: inner });
        continue;
      }
      const plan = this.json.byName.get(field!.name);
      if (plan === undefined) continue;
      const entry = new ProtoField(number, plan, resolve);
      this.fields[plan.index] = entry;
      this.byName.set(plan.name, entry);
      entries.push(entry);
    }
    const byNumber = new Array(Math.max(0, ...slots.map(({ number }) => number)) + 1).fill(undefined);
    for (const entry of entries) byNumber[entry.tag >>> 3] = entry;
    return { entries, byNumber };
  }
}

const plans = new WeakMap<TypeTable, ProtoPlan>();

/** The plan of a struct, made on the first call. */
export function protoPlanOf(type: TypeTable, resolve: Resolve): ProtoPlan {
  let plan = plans.get(type);
  if (plan === undefined) {
    plan = new ProtoPlan(type, resolve);
    plans.set(type, plan);
  }
  return plan;
}
