/** Finds statically which fields of a variable an expression selects. */
import type { Node } from "./node.ts";

/** Whether `variable.field`, `variable.?field` or `has(variable.field)` appears anywhere in a tree. */
export function selectsField(tree: Node, variable: string, field: string): boolean {
  const isVariable = (node: Node | undefined): boolean =>
    node?.kind === "identifier" && node.name === variable;
  // Bound: each node is visited once, even if it is shared.
  const nodes = new Set([tree]);
  for (const node of nodes) {
    if (node.kind === "select" && node.field === field && isVariable(node.operand)) return true;
    if (node.kind === "call" && node.name === "_?._" && isVariable(node.arguments[0])) {
      const name = node.arguments[1];
      if (name?.kind === "literal" && name.value === field) return true;
    }
    for (const part of partsOf(node)) nodes.add(part);
  }
  return false;
}

function partsOf(node: Node): readonly Node[] {
  switch (node.kind) {
    case "literal":
    case "identifier":
      return [];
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
  }
}
