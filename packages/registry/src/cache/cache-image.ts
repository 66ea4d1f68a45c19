/** A snapshot of a server's watch caches, for another server on a fork of its store. Objects are shared. */
import type { ObjectTree } from "./object-tree.ts";

/** The objects of one cache. */
export interface CacheState {
  readonly tree: ObjectTree;
  readonly bytes: number;
}

/** For use by one server, which takes ownership of the trees. */
export interface CacheImage {
  readonly revision: number;
  /** By key prefix. */
  readonly states: ReadonlyMap<string, CacheState>;
}
