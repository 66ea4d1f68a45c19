/** AST validators, run after type checking: invalid literal arguments, and lists and maps of mixed types. */

import { lookupTable } from "@quorate/base";
import { compileRegex } from "../regex/regex.ts";
import type { Issues } from "../syntax/issues.ts";
import type { Call, Node } from "../syntax/node.ts";
import { inOptional, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { Duration, Timestamp } from "../value/time.ts";
import { checkFormat } from "./check-format.ts";

/** Adds an issue for each problem; visits every node once. */
export function validate(tree: Node, issues: Issues): void {
  const seen = new Set<Node>();
  const visit = (node: Node, isInFormat: boolean): void => {
    if (seen.has(node)) return;
    seen.add(node);
    if (node.kind === "call") checkLiterals(node, issues);
    if (!isInFormat) checkMixture(node, issues);
    const isFormat = node.kind === "call" && node.name === "format";
    for (const child of childrenOf(node)) visit(child, isInFormat || isFormat);
  };
  visit(tree, false);
}

/** The parts of a node, in the order of their evaluation. */
export function childrenOf(node: Node): readonly Node[] {
  switch (node.kind) {
    case "select":
      return [node.operand];
    case "call":
      return node.target ? [node.target, ...node.arguments] : node.arguments;
    case "list":
      return node.items.map(({ value }) => value);
    case "map":
      return node.entries.flatMap(({ key, value }) => [key, value]);
    case "struct":
      return node.fields.map(({ value }) => value);
    case "comprehension":
      return [node.range, node.start, node.condition, node.step, node.result];
    default:
      return [];
  }
}

const LITERAL_CHECKS: Readonly<Record<string, (value: unknown) => boolean>> = lookupTable({
  duration: (value) => typeof value !== "string" || Duration.parse(value) !== undefined,
  timestamp: (value) => {
    if (typeof value === "number") return !(Timestamp.of(value) instanceof CelError);
    if (typeof value !== "string") return true;
    const time = Timestamp.parse(value);
    return time !== undefined && !(Timestamp.of(time.seconds) instanceof CelError);
  },
  matches: (value) => typeof value !== "string" || !(compileRegex(value) instanceof CelError),
});

function checkLiterals(node: Call, issues: Issues): void {
  const isFine = Object.hasOwn(LITERAL_CHECKS, node.name) ? LITERAL_CHECKS[node.name] : undefined;
  const [first] = node.arguments;
  if (isFine && first?.kind === "literal" && !isFine(first.value)) {
    issues.add(first.at, `invalid ${node.name} argument`);
  }
  if (node.name === "format") checkFormat(node, issues);
}

function checkMixture(node: Node, issues: Issues): void {
  const mismatch = (at: number, expected: Type, found: Type) =>
    issues.add(at, `expected type '${expected}' but found '${found}'`);
  const typeOf = (value: Node, isOptional: boolean) =>
    (isOptional ? inOptional(value.type) : undefined) ?? value.type;
  if (node.kind === "list") {
    const types = node.items.map(({ value, isOptional }) => typeOf(value, isOptional));
    const odd = types.findIndex((type) => !type.is(types[0]!));
    if (odd > 0) mismatch(node.items[odd]!.value.at, types[0]!, types[odd]!);
  }
  if (node.kind === "map" && node.entries.length > 0) {
    const [first] = node.entries;
    const keyType = first!.key.type;
    const valueType = typeOf(first!.value, first!.isOptional);
    for (const { key, value, isOptional } of node.entries) {
      if (!key.type.is(keyType)) mismatch(key.at, keyType, key.type);
      const type = typeOf(value, isOptional);
      if (!type.is(valueType)) mismatch(value.at, valueType, type);
    }
  }
}
