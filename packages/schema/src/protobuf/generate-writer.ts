/**
 * Generates the function that writes one struct as protobuf, last field first. For `{ 1: name, 2: ports[] }`
 * it is about:
 *
 *   value = object["ports"];
 *   if (value !== undefined && value !== null) for (let i = value.length - 1; i >= 0; i--) {
 *     const before = writer.length; writePort(writer, value[i] ?? EMPTY); writer.delimit(before, 18);
 *   }
 *   value = object["name"];
 *   writer.string(value ?? ""); writer.unsigned(10);
 */
import { type JsonObject, objectJson } from "@quorate/object";
import * as plan from "../decode/type-plan.ts";
import type { BackwardWriter } from "./backward-writer.ts";
import { GeneratedFunction } from "./generated-function.ts";
import type { ProtoField, ProtoMessage, ProtoPlan, ProtoValue } from "./proto-plan.ts";

/** Writes the fields of a struct, without its tag and length. */
export type StructWriter = (writer: BackwardWriter, object: JsonObject) => void;

/** What generated writers call; see `encode-message.ts`. */
export type WriterImports = { readonly structWriterOf: (struct: ProtoPlan) => StructWriter } & Record<
  "writeValue" | "writeMap" | "hasLazyFields" | "untouchedField",
  unknown
>;

/**
 * From so many fields on, an object's keys are gone through instead. The nodes of a CRD's schema have a few
 * of 44 fields, in too many shapes for V8 to find out quickly that one is absent.
 */
const WIDE_FIELDS_MIN = 44;

/** A new writer of a struct. */
export function generateStructWriter(struct: ProtoPlan, imports: WriterImports): StructWriter {
  const isLazy = struct.fields.some((field) => field?.mayBeLazy) && "hasLazyFields(object)";
  const source = new WriterSource(imports, !isLazy && struct.byName.size >= WIDE_FIELDS_MIN);
  const fields = source.fields(struct.message);
  const body = `const isLazy = ${isLazy};\nlet value;\n${source.gathering()}${fields}`;
  return source.code.compile(`write ${struct.json.type.name}`, "writer, object", body);
}

/** The parts of one writer. */
class WriterSource {
  readonly code: GeneratedFunction;
  readonly #imports: WriterImports;
  /** Of a wide struct: the names of its fields as literals. Each is read into `field` and its index. */
  readonly #gathered: string[] | undefined;

  constructor(imports: WriterImports, isWide: boolean) {
    this.#gathered = isWide ? [] : undefined;
    this.code = new GeneratedFunction({ ...imports, EMPTY: {} });
    this.#imports = imports;
  }

  fields({ entries }: ProtoMessage): string {
    const parts = entries.map((entry) =>
      entry.embedded ? delimited(entry.tag, this.fields(entry.embedded)) : this.#field(entry),
    );
    return parts.reverse().join("\n");
  }

  /** What must precede `fields`; call it after that. */
  gathering(): string {
    if (this.#gathered === undefined) return "";
    const variables = this.#gathered.map((_, i) => `field${i}`);
    const cases = this.#gathered.map((name, i) => `case ${name}: field${i} = object[key]; break;`);
    return `let ${variables.join()};\nfor (const key in object) switch (key) { ${cases.join("\n")} }\n`;
  }

  #field(field: ProtoField): string {
    const name = objectJson(field.plan.name);
    const condition = field.isAlwaysWritten ? "" : "if (value !== undefined && value !== null)";
    const read = this.#gathered ? `field${this.#gathered.push(name) - 1}` : `object[${name}]`;
    const write = `value = ${read}; ${condition} { ${this.#fieldValue(field)} }`;
    if (!field.mayBeLazy) return write;
    const copy = `if (isLazy && (value = untouchedField(object, ${name}))) writer.raw(value.bytes);`;
    return `${copy} else { ${write} }`;
  }

  #fieldValue(field: ProtoField): string {
    const { tag, value: of } = field;
    if (!field.isRepeated) return this.#value(of, tag, "value");
    if (of.code === plan.MAP) return `writeMap(writer, ${this.code.constant(field)}, value);`;
    return `for (let i = value.length - 1; i >= 0; i--) { ${this.#value(of.elem!, tag, "value[i]")} }`;
  }

  #value(of: ProtoValue, tag: number, value: string): string {
    if (of.code === plan.STRING) return `writer.string(${value} ?? ""); writer.unsigned(${tag});`;
    if (of.code !== plan.STRUCT) {
      return `writeValue(writer, ${this.code.constant(of)}, ${value} ?? undefined); writer.unsigned(${tag});`;
    }
    const { structWriterOf } = this.#imports;
    return delimited(
      tag,
      `${this.code.lazyConstant(() => structWriterOf(of.struct))}(writer, ${value} ?? EMPTY);`,
    );
  }
}

/** Statements that write a nested message, then its length and tag. */
function delimited(tag: number, statements: string): string {
  return `{ const before = writer.length; ${statements} writer.delimit(before, ${tag}); }`;
}
