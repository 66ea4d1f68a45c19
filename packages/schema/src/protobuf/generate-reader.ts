/**
 * Generates the function that reads one struct from protobuf. For `{ 1: name, 2: ports[] }` it is about:
 *
 *   let v0, v1;
 *   while (reader.at < end) {
 *     const tag = reader.unsigned(end);
 *     switch (tag >>> 3) {
 *       case 1: if (tag === 10) { v0 = reader.string(end); continue; } break;
 *       case 2: if (tag === 18) { (v1 ??= []).push(readPort(reader, ...)); continue; } break;
 *     }
 *     skipUnknown(reader, message, tag, end);
 *   }
 *   if (v0) out["name"] = v0;
 *   if (v1?.length > 0) out["ports"] = v1;
 */
import { type JsonObject, type JsonValue, objectJson } from "@quorate/object";
import * as plan from "../decode/type-plan.ts";
import type { ForwardReader } from "./forward-reader.ts";
import { GeneratedFunction } from "./generated-function.ts";
import {
  DELIMITED,
  type ProtoField,
  type ProtoMessage,
  type ProtoPlan,
  type ProtoValue,
} from "./proto-plan.ts";

/** Reads the struct that ends at `end` into `out`; `depth` structs lie around it. */
export type StructReader = (reader: ForwardReader, end: number, out: JsonObject, depth: number) => JsonObject;

/** Reads one field of the struct that ends at `end`, and passes over the others. */
export type FieldReader = (reader: ForwardReader, end: number, depth: number) => JsonValue | undefined;

/** What generated readers call; see `decode-message.ts`. */
export type ReaderImports = { readonly structReaderOf: (struct: ProtoPlan) => StructReader } & Record<
  | "readValue"
  | "readScalar"
  | "readEntry"
  | "skipUnknown"
  | "rejectRepeated"
  | "deferField"
  | "requireDepth"
  | "inKeyOrder"
  | "defineLazily"
  | "LazyField",
  unknown
>;

/** A new reader of a struct. */
export function generateStructReader(struct: ProtoPlan, imports: ReaderImports): StructReader {
  const source = new ReaderSource(imports, true);
  const { fields, type } = struct.json;
  const body = [
    "requireDepth(depth);",
    ...fields.map(({ index }) => `let v${index};`),
    source.loop(struct.message, type.isMasked),
    ...fields.map((field) => source.assignment(field, struct.fields[field.index])),
    "return out;",
  ];
  return source.code.compile(`read ${type.name}`, "reader, end, out, depth", body.join("\n"));
}

/** A new reader of one field, which it decodes even if the ForwardReader is lazy. */
export function generateFieldReader(field: ProtoField, imports: ReaderImports): FieldReader {
  const source = new ReaderSource(imports, false);
  const byNumber: ProtoField[] = [];
  byNumber[field.tag >>> 3] = field;
  const loop = source.loop({ entries: [field], byNumber });
  const body = `let v${field.index};\n${loop}\nreturn v${field.index};`;
  return source.code.compile(`read ${field.plan.name}`, "reader, end, depth", body);
}

/** The parts of one reader. The value of a field is in the variable `v` with the field's index. */
class ReaderSource {
  readonly code: GeneratedFunction;
  readonly #imports: ReaderImports;
  readonly #defers: boolean;

  constructor(imports: ReaderImports, defers: boolean) {
    this.code = new GeneratedFunction(imports);
    this.#imports = imports;
    this.#defers = defers;
  }

  /** Reads the fields up to `end`. If `isMasked`, those behind the last wanted one are not looked at. */
  loop(message: ProtoMessage, isMasked = false): string {
    const lastNumber = Math.max(0, ...message.entries.map(({ tag }) => tag >>> 3));
    const cases = message.entries.map((entry) => {
      const branches = entry.embedded
        ? whenTag(entry.tag, untilEndOfValue(this.loop(entry.embedded, isMasked)))
        : this.#branches(entry);
      return `case ${entry.tag >>> 3}: ${branches} break;`;
    });
    return `while (reader.at < end) {
      const start = reader.at;
      const tag = reader.unsigned(end);
      switch (tag >>> 3) {\n${cases.join("\n")}\n}
      ${isMasked ? `if (tag >>> 3 > ${lastNumber}) reader.at = end; else` : ""}
      skipUnknown(reader, ${this.code.constant(message)}, tag, end);
    }`;
  }

  /** Puts a field into `out`, unless the normalised object omits it. */
  assignment(field: plan.FieldPlan, proto: ProtoField | undefined): string {
    const [value, name] = [`v${field.index}`, objectJson(field.name)];
    const isKept = field.code === plan.LIST ? `${value}?.length > 0` : value;
    const lines = [
      `if (${field.omitsZero ? isKept : `${value} !== undefined && ${value} !== null`})`,
      `out[${name}] = ${field.code === plan.MAP ? `inKeyOrder(${value})` : value};`,
    ];
    if (proto?.mayBeLazy)
      lines.unshift(`if (${value} instanceof LazyField) defineLazily(out, ${name}, ${value}); else`);
    if (field.always) lines.push(`else out[${name}] = ${this.code.constant(field)}.zero();`);
    return lines.join(" ");
  }

  #branches(field: ProtoField): string {
    const { tag, value: of } = field;
    const value = `v${field.index}`;
    const deferral =
      this.#defers && field.mayBeLazy
        ? `if (reader.isLazy && ${value} === undefined &&
            (${value} = deferField(reader, ${this.code.constant(field)}, start, end))) continue;`
        : "";
    if (!field.isRepeated) {
      const isMessage = of.code >= plan.UNION;
      const once = isMessage
        ? `if (${value} !== undefined) rejectRepeated(${objectJson(field.plan.name)});`
        : "";
      return whenTag(tag, `${once} ${deferral} ${value} = ${this.#value(of)};`);
    }
    const elem = of.elem!;
    if (of.code === plan.MAP) {
      const entry = `readEntry(reader, ${this.code.constant(elem)}, end, ${value} ??= {}, depth);`;
      return whenTag(tag, deferral + entry);
    }
    const count = elem.code === plan.STRUCT ? "reader.countListedObject();" : "";
    const push = `${value}.push(${this.#value(elem)});`;
    const item = whenTag(tag, `${deferral} ${count} ${value} ??= []; ${push}`);
    if (elem.wire === DELIMITED) return item;
    const packed = untilEndOfValue(`while (reader.at < end) ${push}`);
    return item + whenTag(tag - elem.wire + DELIMITED, `${value} ??= []; ${packed}`);
  }

  #value(of: ProtoValue): string {
    if (of.code === plan.STRING) return "reader.string(end)";
    if (of.code === plan.STRUCT) {
      const { structReaderOf } = this.#imports;
      const read = this.code.lazyConstant(() => structReaderOf(of.struct));
      return `${read}(reader, reader.endOfValue(end), {}, depth + 1)`;
    }
    const how = this.code.constant(of);
    const isNested = of.code === plan.LIST || of.code === plan.UNION;
    return isNested ? `readValue(reader, ${how}, end, depth)` : `readScalar(reader, ${how}, end)`;
  }
}

function whenTag(tag: number, statements: string): string {
  return `if (tag === ${tag}) { ${statements} continue; }`;
}

/** Runs statements with `end` at the end of the length-delimited value that comes next. */
function untilEndOfValue(statements: string): string {
  return `const until = reader.endOfValue(end); { const end = until; ${statements} }`;
}
