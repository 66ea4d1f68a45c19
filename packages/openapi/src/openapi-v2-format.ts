/** How the OpenAPI v2 document is put together from members that are encoded one by one, and its JSON. */
import { type JsonObject, objectJson } from "@quorate/object";

/** The parts of the document that grow with what is served. */
export type Section = "paths" | "definitions";

/** A document whose large sections are encoded already. */
export interface V2Parts extends Readonly<Record<Section, readonly Buffer[]>> {
  readonly before: JsonObject;
  readonly after: JsonObject;
}

/** JSON or protobuf. */
export interface V2Format {
  /** The bytes do not depend on the member's place in the section. */
  member(section: Section, name: string, value: JsonObject): Buffer;
  /** The pieces of the document in order. Each member is one of them. */
  pieces(parts: V2Parts): Buffer[];
}

const COMMA = Buffer.from(",");

/** The document as compact JSON. */
export const V2_JSON: V2Format = {
  member: (_section, name, value) => Buffer.from(`${objectJson(name)}:${objectJson(value)}`),
  pieces: ({ before, paths, definitions, after }) => [
    Buffer.from(`${objectJson(before).slice(0, -1)},"paths":{`),
    ...separated(paths),
    Buffer.from('},"definitions":{'),
    ...separated(definitions),
    Buffer.from(`},${objectJson(after).slice(1)}`),
  ],
};

function separated(members: readonly Buffer[]): Buffer[] {
  return members.flatMap((member) => [COMMA, member]).slice(1);
}
