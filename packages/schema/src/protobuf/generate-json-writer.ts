/**
 * Generates the function that writes one struct's message as JSON. JSON has another order of fields than
 * protobuf, so it first finds them. For `{ 1: name, 2: ports[] }` it is about:
 *
 *   let s0 = 0, s1 = 0;
 *   while (at < end) {
 *     const tag = message[at++];
 *     switch (tag) { case 10: s0 ||= at; break; case 18: s1 ||= at; break; }
 *     at = out.skip(tag & 7, at, end);
 *   }
 *   if (s0 !== 0 && message[s0] !== 0) { out.constant('"name":'); out.string(s0, end); }
 *   if (s1 !== 0) { out.constant('"ports":['); ...; out.close("]"); }
 *   out.close("}");
 */
import { objectJson } from "@quorate/object";
import * as plan from "../decode/type-plan.ts";
import { GeneratedFunction } from "./generated-function.ts";
import { type JsonOutput, jsonConstant } from "./json-output.ts";
import {
  DELIMITED,
  type ProtoField,
  type ProtoMessage,
  type ProtoPlan,
  type ProtoValue,
} from "./proto-plan.ts";

/** Writes the members of the struct from `at` to `end`, and its closing brace. */
export type StructJsonWriter = (out: JsonOutput, at: number, end: number) => void;

type WriterOf = (struct: ProtoPlan) => StructJsonWriter;

const CLOSE_BRACE = 0x7d;
const CLOSE_BRACKET = 0x5d;
/** Field numbers of the built-in kinds are below 2,048, so a tag has one or two bytes. */
const READ_TAG = "tag = message[at++]; if (tag > 0x7f) tag = (tag & 0x7f) | (message[at++] << 7);";

/** A new JSON writer of a struct; `writerOf` gives those of the structs within it. */
export function generateJsonWriter(struct: ProtoPlan, writerOf: WriterOf): StructJsonWriter {
  const source = new JsonWriterSource(writerOf);
  const fields = struct.fields.filter((field) => field !== undefined);
  const body = [
    "const { message } = out; let tag = 0;",
    ...fields.map(({ index }) => `let s${index} = 0;`),
    findFields(struct.message),
    ...fields.map((field) => source.member(field)),
    `out.close(${CLOSE_BRACE});`,
  ];
  return source.code.compile(`json ${struct.json.type.name}`, "out, at, end", body.join("\n"));
}

/** Notes the position behind the first tag of each field, in the variable `s` with the field's index. */
function findFields({ entries }: ProtoMessage): string {
  const cases = entries.map((entry) => {
    const found = entry.embedded
      ? `${within(findFields(entry.embedded))} continue;`
      : `s${entry.index} ||= at; break;`;
    return `case ${entry.tag >>> 3}: ${found}`;
  });
  return `while (at < end) {
    ${READ_TAG}
    switch (tag >>> 3) {\n${cases.join("\n")}\n}
    const first = message[at];
    if ((tag & 7) === ${DELIMITED})
      at = first < 0x80 && at + first < end ? at + 1 + first : out.endOf(at, end);
    else at = (tag & 7) === 0 && first < 0x80 ? at + 1 : out.skip(tag & 7, at, end);
  }`;
}

/** Runs statements with `at` and `end` around the content of the value at `at`, and moves behind it. */
function within(statements: string): string {
  return `{
    const until = out.endOf(at, end);
    at = out.start;
    { const end = until; ${statements} }
    at = until;
  }`;
}

/** The parts of one writer. Those for a value begin with `at` behind its tag, and move it past the value. */
class JsonWriterSource {
  readonly code = new GeneratedFunction({});
  readonly #writerOf: WriterOf;

  constructor(writerOf: WriterOf) {
    this.#writerOf = writerOf;
  }

  member({ plan: of, value, index, tag, isRepeated }: ProtoField): string {
    const key = `${objectJson(of.name)}:`;
    // A zero number and an empty string or message are all one zero byte.
    const omitsZero =
      of.omitsZero || of.code === plan.TIME || of.code === plan.MICRO_TIME || of.code === plan.RAW;
    const isThere = `s${index} !== 0${omitsZero && !isRepeated ? ` && message[s${index}] !== 0` : ""}`;
    const write = isRepeated ? this.#items(value, String(tag), key) : this.#value(value, key);
    const otherwise = of.always ? ` else ${this.#text(`${key}${objectJson(of.zero())},`)}` : "";
    return `if (${isThere}) { at = s${index}; ${write} }${otherwise}`;
  }

  /** The list or map whose items follow each other with this tag. */
  #items({ code, elem }: ProtoValue, tag: string, before: string): string {
    const isMap = code === plan.MAP;
    const item = isMap ? this.#entry(elem!) : this.#value(elem!, "");
    return `${this.#text(before + (isMap ? "{" : "["))}
      do { ${item} if (at >= end) break; ${READ_TAG} } while (tag === ${tag});
      out.close(${isMap ? CLOSE_BRACE : CLOSE_BRACKET});`;
  }

  #entry(elem: ProtoValue): string {
    const value = `if (at++ < end) { ${this.#value(elem, "")} } else ${this.#text("null,")}`;
    return within(`at = out.key(at + 1, end); ${value}`);
  }

  /** `before` is the text that precedes the value. */
  #value(of: ProtoValue, before: string): string {
    const { code } = of;
    if (code === plan.STRUCT) {
      const write = this.code.lazyConstant(() => this.#writerOf(of.struct));
      return this.#text(`${before}{`) + within(`${write}(out, at, end);`);
    }
    if (code === plan.LIST) {
      const items = `${READ_TAG} const itemTag = tag; ${this.#items(of, "itemTag", before)}`;
      return within(`if (at < end) { ${items} } else ${this.#text(`${before}[],`)}`);
    }
    if (code === plan.BOOL) {
      const [isTrue, isFalse] = [this.#text(`${before}true,`), this.#text(`${before}false,`)];
      return `if (message[at++] !== 0) ${isTrue} else ${isFalse}`;
    }
    return `${before && this.#text(before)} at = out.${this.#scalarCall(of)}at, end);`;
  }

  #scalarCall(of: ProtoValue): string {
    const { code } = of;
    if (code === plan.STRING) return "string(";
    if (code === plan.QUANTITY || code === plan.RAW) return `wrapped(${code === plan.RAW}, `;
    return `scalar(${this.code.constant(of)}, ${code !== plan.INT_OR_STRING}, `;
  }

  #text(text: string): string {
    return `out.constant(${this.code.constant(jsonConstant(text))});`;
  }
}
