/**
 * Cuts the fields of a mask out of an object's JSON, so that no others are parsed: a table row shows a few
 * values of a status that may be large. The bytes are as `json-bytes.ts` expects them.
 */
import { objectJson, parseJson } from "@quorate/object";
import type { FieldMask } from "@quorate/schema";
import type { StoredObject } from "../stored-object.ts";
import { isEscaped, stringEnd, valueEnd } from "./json-bytes.ts";
import { isAt } from "./stored-bytes.ts";

/** Bound: a cached result adds at most a 32nd to the bytes of its object. */
const CACHED_RATIO_MIN = 32;

const QUOTE = 0x22;
const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;

interface Member {
  readonly name: string;
  /** The name in JSON, as text and as bytes. */
  readonly text: string;
  readonly key: Buffer;
  /** Undefined for the whole value. */
  readonly inner: readonly Member[] | undefined;
}

interface Plan {
  /** Names the cached result: equal masks share it. */
  readonly form: string;
  readonly members: readonly Member[];
}

const plans = new WeakMap<FieldMask, Plan>();

function planOf(mask: FieldMask): Plan {
  let plan = plans.get(mask);
  if (plan === undefined) {
    plan = { form: `fields ${objectJson(mask)}`, members: membersOf(mask) };
    plans.set(mask, plan);
  }
  return plan;
}

function membersOf(mask: FieldMask): readonly Member[] {
  return Object.entries(mask).map(([name, inner]) => {
    const text = objectJson(name);
    return {
      name,
      text,
      key: Buffer.from(text),
      inner: typeof inner === "object" ? membersOf(inner) : undefined,
    };
  });
}

/** The JSON of an object with only the fields of a mask. A small part of a large object is cached with it. */
export function maskedJson(object: StoredObject, mask: FieldMask): string {
  const { form, members } = planOf(mask);
  const cached = object.findEncoded(form);
  if (cached) return cached.toString("utf8");
  const reader = new MaskReader(object.peekJson());
  reader.object(0, members, false);
  const { text } = reader;
  if (object.bytes >= text.length * CACHED_RATIO_MIN) object.encoded(form, () => Buffer.from(text));
  return text;
}

class MaskReader {
  readonly #json: Buffer;
  text = "";

  constructor(json: Buffer) {
    this.#json = json;
  }

  /** With `needsEnd` it returns the offset after the object; without, it stops once it has all members. */
  object(start: number, members: readonly Member[], needsEnd: boolean): number {
    const json = this.#json;
    let found = 0;
    let at = start + 1;
    this.text += "{";
    while (json[at] === QUOTE && (needsEnd || found < members.length)) {
      const value = stringEnd(json, at) + 1;
      const member = this.#memberAt(at, value - 1, members);
      if (member) this.text += `${found++ > 0 ? "," : ""}${member.text}:`;
      if (!member) at = valueEnd(json, value);
      else if (member.inner && json[value] === OPEN_BRACKET) at = this.#list(value, member.inner);
      else at = this.#value(value, member.inner, needsEnd || found < members.length);
      if (json[at] === COMMA) at++;
    }
    this.text += "}";
    return at + 1;
  }

  #list(start: number, members: readonly Member[]): number {
    const json = this.#json;
    let at = start + 1;
    this.text += "[";
    while (at < json.length && json[at] !== CLOSE_BRACKET) {
      at = this.#value(at, members, true);
      if (json[at] !== COMMA) break;
      this.text += ",";
      at++;
    }
    this.text += "]";
    return at + 1;
  }

  #value(start: number, members: readonly Member[] | undefined, needsEnd: boolean): number {
    const json = this.#json;
    if (members && json[start] === OPEN_BRACE) return this.object(start, members, needsEnd);
    const end = valueEnd(json, start);
    this.text += json.toString("utf8", start, end);
    return end;
  }

  #memberAt(start: number, end: number, members: readonly Member[]): Member | undefined {
    const json = this.#json;
    for (const member of members) {
      if (member.key.length === end - start && isAt(json, member.key, start)) return member;
    }
    if (!isEscaped(json, start, end)) return undefined;
    const name = parseJson(json.toString("utf8", start, end));
    return members.find((member) => member.name === name);
  }
}
