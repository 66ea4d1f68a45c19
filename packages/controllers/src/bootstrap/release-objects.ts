/** Applies a release's differences to a list of bootstrap objects. */
import type { KubernetesObject } from "@quorate/object";

/** What tells bootstrap objects apart. */
export function bootstrapKey({ kind, metadata }: KubernetesObject): string {
  return `${kind}/${metadata.namespace ?? ""}/${metadata.name}`;
}

/** Replaces, adds and, for null, removes items by their keys. What it adds are copies. */
export function withDifferences<Item>(
  items: readonly Item[],
  differences: Readonly<Record<string, unknown>> | undefined,
  keyOf: (item: Item) => string,
): readonly Item[] {
  if (differences === undefined) return items;
  const byKey = new Map<string, unknown>(items.map((item) => [keyOf(item), item]));
  for (const [key, item] of Object.entries(differences)) byKey.set(key, structuredClone(item));
  return [...byKey.values()].filter((item) => item !== null) as Item[];
}
