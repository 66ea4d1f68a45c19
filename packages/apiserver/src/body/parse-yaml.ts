/**
 * YAML bodies as the reference reads them: one document, YAML 1.1 booleans, merge keys, no timestamps or
 * binary tags. Bound: aliases may not blow a document up.
 */
import { badRequest, goQuote } from "@quorate/object";
import { type Document, isMap, isNode, isScalar, isSeq, type Node, parseAllDocuments, type Tags } from "yaml";

const ALIASES_MAX = 100;
/** Bound: repeated keys that an error names. */
const REPORTED_MAX = 100;
const NOT_IN_GO: ReadonlySet<string> = new Set([
  "tag:yaml.org,2002:timestamp",
  "tag:yaml.org,2002:binary",
  "tag:yaml.org,2002:omap",
  "tag:yaml.org,2002:pairs",
  "tag:yaml.org,2002:set",
]);

/** A document as plain JSON. */
export interface ParsedYaml {
  readonly value: unknown;
  /** Says which keys stand twice; undefined where none does. Looked for when it is asked for. */
  readonly repeated: string | undefined;
}

/** The documents of a text that are not empty, each with its errors. */
export function yamlDocuments(text: string, { uniqueKeys = false } = {}): Document[] {
  const all = parseAllDocuments(text, {
    version: "1.1",
    merge: true,
    uniqueKeys,
    stringKeys: true,
    customTags: (tags: Tags) =>
      tags.filter((tag) => typeof tag === "string" || !(NOT_IN_GO.has(tag.tag) || isSexagesimal(tag))),
  });
  return [...all].filter((one) => one.errors.length > 0 || !isEmpty(one));
}

/** Throws a 400 with the position of the fault. */
export function parseYaml(text: string): ParsedYaml {
  const [document, ...more] = yamlDocuments(text);
  if (document === undefined) return { value: null, repeated: undefined };
  if (more.length > 0) {
    const fix = "send each in a request of its own";
    throw badRequest(`error converting YAML to JSON: yaml: the body has several documents: ${fix}`);
  }
  const fault = document.errors[0];
  if (fault !== undefined)
    throw badRequest(`error converting YAML to JSON: yaml: ${fault.message.split("\n")[0]}`);
  try {
    const value: unknown = document.toJS({ maxAliasCount: ALIASES_MAX });
    return {
      value,
      get repeated() {
        return repeatedKeys(document, text);
      },
    };
  } catch (error) {
    throw badRequest(`error converting YAML to JSON: yaml: ${(error as Error).message}`);
  }
}

function isEmpty({ contents }: Document): boolean {
  return contents === null || (isScalar(contents) && contents.value === null);
}

/** Base-60 numbers (`1:30`) are texts for Go. */
function isSexagesimal(tag: object): boolean {
  return (tag as { format?: string }).format === "TIME";
}

/** Keys that stand twice, in the words of the reference's strict reader; undefined where none does. */
function repeatedKeys(document: Document, text: string): string | undefined {
  const found: { readonly key: string; readonly at: number }[] = [];
  findRepeated(document.contents, found);
  if (found.length === 0) return undefined;
  const lines = found.slice(0, REPORTED_MAX).map(({ key, at }) => {
    const line = text.slice(0, at).split("\n").length;
    return `  line ${line}: key ${goQuote(key)} already set in map`;
  });
  return `yaml: unmarshal errors:\n${lines.join("\n")}`;
}

function findRepeated(node: unknown, found: { key: string; at: number }[]): void {
  if (isSeq(node)) for (const item of node.items) findRepeated(item, found);
  if (!isMap(node)) return;
  const keys = new Set<string>();
  for (const { key, value } of node.items) {
    const name = isScalar(key) ? String(key.value) : "";
    const at = (isNode(value) ? value : (key as Node)).range?.[0] ?? 0;
    if (keys.has(name)) found.push({ key: name, at });
    keys.add(name);
    findRepeated(value, found);
  }
}
