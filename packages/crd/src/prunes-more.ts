/** Tells whether a change of a CRD's schema hides something of the objects that are stored. */
import type { SchemaNode } from "./schema-node.ts";

/** Whether unknown fields are kept, under the new schema and under the former one. */
interface Keeps {
  readonly now: boolean;
  readonly before: boolean;
}

/**
 * Whether `now` may prune something that `before` keeps; undefined is a value without a schema, whose fields
 * are all pruned. The items of a list keep unknown fields if the list does: `inList`. Errs towards true.
 */
export function prunesMore(
  now: SchemaNode | undefined,
  before: SchemaNode | undefined,
  inList?: Keeps,
): boolean {
  if (before === undefined) return false;
  if (now === undefined) return true;
  const keeps: Keeps = {
    now: inList?.now || now.preservesUnknown,
    before: inList?.before || before.preservesUnknown,
  };
  if (before.nullable && !now.nullable) return true;
  if (before.isEmbedded !== now.isEmbedded) return true;
  if (before.allowsAdditional && !now.allowsAdditional) return true;
  // Without a schema, the values of a map may be null.
  if (before.allowsAdditional && !before.additional && now.additional) return true;
  if (keeps.before && (!keeps.now || narrowsUnknown(now, before))) return true;
  for (const [name, child] of before.properties ?? []) {
    const isKeptWhole = keeps.now && now.child(name) === undefined;
    if (!isKeptWhole && prunesMore(now.child(name), child)) return true;
  }
  if (prunesMore(now.additional, before.additional)) return true;
  return !(keeps.now && now.items === undefined) && prunesMore(now.items, before.items, keeps);
}

/** A field or item that was preserved as unknown is pruned inside once it has a schema. */
function narrowsUnknown(now: SchemaNode, before: SchemaNode): boolean {
  if ((now.allowsAdditional && !before.allowsAdditional) || (now.items && !before.items)) return true;
  for (const name of now.properties?.keys() ?? []) if (!before.properties?.has(name)) return true;
  return false;
}
