/**
 * The state of a resource at a revision that its ring no longer reaches. Few objects of a large resource
 * change between two compactions, so the store is asked for the keys, and only for the values that the cache
 * does not have.
 */
import type { Kv } from "@quorate/mvcc";
import { ObjectTree } from "./object-tree.ts";
import { readPrefix } from "./read-prefix.ts";
import type { ResourceCache } from "./resource-cache.ts";

/** Bound: values that are requested at a time. */
const READS_AT_ONCE = 32;

/** Throws COMPACTED where the store no longer has the revision. */
export async function readPastState(kv: Kv, cache: ResourceCache, revision: number): Promise<ObjectTree> {
  const tree = ObjectTree.empty();
  const changed: Buffer[] = [];
  for await (const keys of readPrefix(kv, cache.prefix, revision, { keysOnly: true })) {
    for (const { key, modRevision } of keys) {
      const cacheKey = cache.keyOf(key);
      const cached = cache.reusable(cacheKey, modRevision);
      if (cached) tree.set(cacheKey, cached);
      else changed.push(Buffer.from(key));
    }
  }
  const readValue = async (key: Buffer): Promise<void> => {
    const { modRevision, value } = (await kv.range({ key, revision, serializable: true })).kvs[0]!;
    const cacheKey = cache.keyOf(key);
    tree.set(cacheKey, cache.objectOf(cacheKey, modRevision, value));
  };
  for (let at = 0; at < changed.length; at += READS_AT_ONCE)
    await Promise.all(changed.slice(at, at + READS_AT_ONCE).map(readValue));
  return tree;
}
