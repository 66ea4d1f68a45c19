/**
 * A table with string keys has no prototype: in a plain object a client's `constructor` finds a function,
 * and its `__proto__` finds Object.prototype.
 */
import { type Node, type Program, parseSync } from "oxc-parser";
import type { Project } from "./project.ts";

const STRING_KEYS = /^:\s*(Readonly<\s*)?(Partial<\s*)?Record<\s*string\s*,/;

/** Top-level constants that are declared with string keys and are plain object literals. */
function plainTables(text: string, program: Program): string[] {
  const textOf = (node?: Node | null) => (node ? text.slice(node.start, node.end) : "");
  return program.body
    .map((node) => (node.type === "ExportNamedDeclaration" ? node.declaration : node))
    .flatMap((node) => (node?.type === "VariableDeclaration" ? node.declarations : []))
    .flatMap(({ id, init }) =>
      id.type === "Identifier" &&
      init?.type === "ObjectExpression" &&
      STRING_KEYS.test(textOf(id.typeAnnotation))
        ? [id.name]
        : [],
    );
}

/** Tables of the product that have a prototype. */
export function checkLookupTables(project: Project): string[] {
  return project.sources
    .filter(({ path }) => /^packages\/[^/]+\/src\/(?!contract\/)/.test(path))
    .flatMap(({ path, text, program }) =>
      plainTables(text, program).map((name) => `${path}: make ${name} with lookupTable of @quorate/base`),
    );
}

/** The tables with a prototype in a piece of code: what the rule's own test looks at. */
export function plainTablesIn(text: string): string[] {
  return plainTables(text, parseSync("piece.ts", text).program);
}
