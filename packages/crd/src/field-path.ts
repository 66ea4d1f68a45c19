/**
 * Paths to fields as CRDs write them (`selectableFields`, `fieldPath` of rules): names after dots, or
 * in quotes and brackets. A path must lead to something that the schema has.
 */
import { CodedError, lookupTable } from "@quorate/base";
import { ownField } from "@quorate/object";
import { additionalPropertiesOf, type SchemaProps } from "./schema-props.ts";

/** Where a path leads. */
export interface FoundField {
  /** In the form of messages: `spec.hosts`, `spec.labels[a.b]`. */
  readonly path: string;
  readonly schema: SchemaProps | undefined;
}

const TOKEN = /'(?:[^'\\]|\\.)*'|[.[\]]|[^.[\]]+/gs;
const ESCAPES: Readonly<Record<string, string>> = lookupTable({
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
});

/** Follows a path in a schema. Throws CodedError `BadPath` with what is wrong. */
export function findField(text: string, schema: SchemaProps, takesBrackets: boolean): FoundField {
  const tokens = text.match(TOKEN) ?? [];
  let path = "";
  let found: SchemaProps | undefined = schema;
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i]!;
    if (token !== "." && token !== "[") throw bad(`expected [ or . but got: ${token}`);
    if (token === "[" && !takesBrackets) throw bad("array notation is not allowed");
    const next = tokens[++i];
    if (next === undefined) throw bad("unexpected end of JSON path");
    const name = token === "." ? next : unquoted(next);
    const isNamed: boolean = found?.properties !== undefined;
    if (!isNamed && found?.additionalProperties === undefined) throw bad("does not refer to a valid field");
    if (isNamed && ownField(found?.properties, name) === undefined)
      throw bad("does not refer to a valid field");
    path = isNamed ? (path === "" ? name : `${path}.${name}`) : `${path}[${name}]`;
    found = isNamed ? found!.properties![name] : additionalPropertiesOf(found!);
    if (token === ".") continue;
    const end = tokens[++i];
    if (end === undefined) throw bad("unexpected end of JSON path");
    if (end !== "]") throw bad(`expected ] but got ${end}`);
  }
  return { path, schema: found };
}

function unquoted(token: string): string {
  if (token.length < 2 || !token.startsWith("'") || !token.endsWith("'")) {
    throw bad(`expected single quoted string but got ${token}`);
  }
  return token.slice(1, -1).replace(/\\(.)/gs, (_, char: string) => ESCAPES[char] ?? char);
}

function bad(why: string): CodedError<"BadPath"> {
  return new CodedError("BadPath", why);
}
