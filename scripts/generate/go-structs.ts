/** Reads the type declarations of a Go package of API types, with their comment tags. It relies on gofmt. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A field of a struct. */
export interface GoField {
  /** The JSON name; "" for a struct that is embedded inline. */
  readonly name: string;
  readonly goName: string;
  /** As written: `[]*metav1.Condition`. */
  readonly goType: string;
  /** The comment lines that begin with `+`, without it. */
  readonly tags: readonly string[];
}

/** A declared type. */
export interface GoType {
  readonly tags: readonly string[];
  readonly fields: GoField[];
  /** The values of its string constants. */
  readonly values: string[];
}

const TAG = /^\s*\/\/\s*\+(.*?)\s*$/;
const FIELD = /^\t(?:(\w+)\s+)?(\S+)\s+`.*?json:"([^",]*)/;
const CONSTANT = /^\t\w+ +(\w+) += "(.*?)"/gm;

/** The types of the package in `folder`, by name. */
export function readGoTypes(folder: string): Map<string, GoType> {
  const source = readdirSync(folder)
    .filter((file) => file.endsWith(".go") && !/generated|_test/.test(file))
    .map((file) => readFileSync(join(folder, file), "utf8"))
    .join("\n");
  const types = new Map<string, GoType>();
  let tags: string[] = [];
  let struct: GoType | undefined;
  for (const line of source.split("\n")) {
    const tag = TAG.exec(line);
    if (tag) tags.push(tag[1]!);
    if (/^\s*(\/\/|$)/.test(line)) continue;
    const [declared, field] = [/^type (\w+) /.exec(line), FIELD.exec(line)];
    if (declared) {
      const type = { tags, fields: [], values: [] };
      types.set(declared[1]!, type);
      struct = line.endsWith("struct {") ? type : undefined;
    } else if (line === "}") struct = undefined;
    else if (field) struct?.fields.push({ name: field[3]!, goName: field[1] ?? "", goType: field[2]!, tags });
    tags = [];
  }
  for (const [, type, value] of source.matchAll(CONSTANT)) types.get(type!)?.values.push(value!);
  return types;
}
