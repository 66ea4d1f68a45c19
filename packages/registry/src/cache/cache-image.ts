/** The caches of a server at one revision, for another one on a fork of its store: objects are shared. */
import type { ObjectTree } from "./object-tree.ts";

/** The objects of one cache. */
export interface CacheState {
  readonly tree: ObjectTree;
  readonly bytes: number;
}

/** For one server, which takes the trees over. */
export interface CacheImage {
  readonly revision: number;
  /** By key prefix. */
  readonly states: ReadonlyMap<string, CacheState>;
}
