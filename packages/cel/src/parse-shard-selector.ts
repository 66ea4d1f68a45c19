/** Reads a `shardSelector`: calls of `shardRange(field, start, end)` in CEL's syntax, joined by `||`. */
import { goQuote, isHashLess, SHARD_KEYS, type ShardRange, type ShardSelector } from "@quorate/object";
import { Issues } from "./syntax/issues.ts";
import type { Node } from "./syntax/node.ts";
import { parse } from "./syntax/parser.ts";

const HASH_DIGITS = 16;
const HASH_END = "0x10000000000000000";

class InvalidSelector extends Error {}

function reject(why: string): never {
  throw new InvalidSelector(`invalid shard selector: ${why}`);
}

/** The selector, or a message that says what is wrong with it. */
export function parseShardSelector(text: string): ShardSelector | string {
  try {
    return selectorOf(text.trim());
  } catch (error) {
    if (error instanceof InvalidSelector) return error.message;
    throw error;
  }
}

function selectorOf(source: string): ShardSelector {
  if (source === "") reject("empty shard selector is not allowed; omit the parameter for unfiltered lists");
  const issues = new Issues(source);
  const ranges = rangesOf(parse(source, issues) ?? reject(`CEL parse error: ${issues.list[0]!.message}`));
  const { key } = ranges[0]!;
  const other = ranges.find((range) => range.key !== key);
  if (other) reject(`all shard ranges must use the same field, got "${key}" and "${other.key}"`);
  return { key, ranges };
}

function rangesOf(node: Node): (ShardRange & Pick<ShardSelector, "key">)[] {
  if (node.kind !== "call") reject(`unexpected ${node.kind}; expected shardRange() call or || operator`);
  if (node.name === "_||_") return node.arguments.flatMap(rangesOf);
  if (node.name !== "shardRange") {
    reject(`unsupported function ${goQuote(node.name)}; only shardRange() and || are allowed`);
  }
  const [field, first, last, ...more] = node.arguments;
  if (!field || !first || !last || more.length > 0) {
    reject(`shardRange() requires exactly 3 arguments, got ${node.arguments.length}`);
  }
  const path = pathOf(field);
  const key =
    SHARD_KEYS.find((known) => known === path) ??
    reject(`unsupported field path ${goQuote(path)}; supported: ${SHARD_KEYS.join(", ")}`);
  const [start, end] = [boundOf(first, "hexStart"), boundOf(last, "hexEnd")];
  if (!isHashLess(start, end)) reject(`shard range start ${start} must be less than end ${end}`);
  return [{ key, start, end }];
}

function pathOf(node: Node): string {
  if (node.kind === "identifier") return node.name;
  if (node.kind === "select" && !node.isTest) return `${pathOf(node.operand)}.${node.field}`;
  reject(`shardRange() first argument: expected field path (e.g. object.metadata.uid), got a ${node.kind}`);
}

function boundOf(node: Node, name: string): string {
  if (node.kind !== "literal" || typeof node.value !== "string") {
    reject(`${name} must be a string literal (e.g. '0x8000000000000000')`);
  }
  const text = node.value;
  if (!text.startsWith("0x")) reject(`${name} must have '0x' prefix, got ${goQuote(text)}`);
  if (text === HASH_END || /^0x[0-9a-f]{16}$/.test(text)) return text;
  const fix = /^0x[0-9a-f]{1,15}$/.test(text)
    ? `did you mean "0x${text.slice(2).padStart(HASH_DIGITS, "0")}"?`
    : `use lower case; the highest end is "${HASH_END}"`;
  reject(`${name} must be a 0x-prefixed 16-digit hex value, got ${goQuote(text)} (${fix})`);
}
