/** Tells whether a change of a CRD's schema hides something of the objects that are stored. */
import type { SchemaNode } from "./schema-node.ts";

/**
 * Whether `now` may prune something that `before` keeps; undefined is a value without a schema, whose fields
 * are all pruned. Errs towards true.
 */
export function prunesMore(now: SchemaNode | undefined, before: SchemaNode | undefined): boolean {
  if (before === undefined) return false;
  if (now === undefined) return true;
  if (before.nullable && !now.nullable) return true;
  if (before.isEmbedded !== now.isEmbedded) return true;
  if (before.allowsAdditional && !now.allowsAdditional) return true;
  if (before.preservesUnknown && (!now.preservesUnknown || narrowsUnknown(now, before))) return true;
  for (const [name, child] of before.properties ?? []) {
    if (!isKeptWhole(now, name) && prunesMore(now.child(name), child)) return true;
  }
  return prunesMore(now.additional, before.additional) || prunesMore(now.items, before.items);
}

function isKeptWhole(node: SchemaNode, name: string): boolean {
  return node.preservesUnknown && node.child(name) === undefined;
}

/** A field that was preserved as unknown is pruned inside once it has a schema. */
function narrowsUnknown(now: SchemaNode, before: SchemaNode): boolean {
  if (now.allowsAdditional && !before.allowsAdditional) return true;
  for (const name of now.properties?.keys() ?? []) if (!before.properties?.has(name)) return true;
  return false;
}
