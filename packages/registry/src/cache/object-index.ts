/**
 * Secondary indexes of a watch cache, by the value of a selectable field or a label: a kubelet's list reads
 * its own pods, not all. An index is built by the first list that can use it, follows every change, and is
 * dropped when lists stop using it. It only narrows the candidates: the selector still decides.
 */
import { afterTimeSlice } from "../time-slice.ts";
import type { CacheEvent } from "./cache-event.ts";
import type { CachedObject } from "./cached-object.ts";
import { ObjectTree } from "./object-tree.ts";

/** Bound: indexes of one resource. Lists by further labels scan. */
const LABEL_INDEXES_MAX = 8;
/** Bound: objects that are indexed between two looks at the time slice. */
const SLICE_OBJECTS = 512;
/** Bound: objects that are added in one step to those of a term's most frequent value. */
const JOINED_OBJECTS_MAX = 4_096;

/** The object has no such label, so no equality selects it. */
export const ABSENT = Symbol("absent");
/** The value can't be told from the stored object, so any equality may select it. */
export const UNKNOWN = Symbol("unknown");

/** What an object is indexed under. */
export type IndexValue = string | typeof ABSENT | typeof UNKNOWN;

/** One equality, `in` or test for a key of a selector: no object with another value is selected. */
export interface IndexTerm {
  /** Names what `read` reads; terms with the same id share an index. */
  readonly id: string;
  readonly isLabel: boolean;
  readonly values: readonly string[];
  /** Never throws. */
  read(object: CachedObject): IndexValue;
}

class ObjectIndex {
  readonly #term: IndexTerm;
  readonly #trees = new Map<IndexValue, ObjectTree>();
  /** Keys from this one on are not indexed yet; undefined once all are. */
  #nextKey: string | undefined = "";
  readonly built: Promise<void>;
  usedMs = 0;

  /** `all` is the live tree: each of its changes must reach `apply`. */
  constructor(term: IndexTerm, all: ObjectTree) {
    this.#term = term;
    this.built = this.#build(all);
  }

  get isLabel(): boolean {
    return this.#term.isLabel;
  }

  get isBuilt(): boolean {
    return this.#nextKey === undefined;
  }

  async #build(all: ObjectTree): Promise<void> {
    for (;;) {
      const start = this.#nextKey!;
      let left = SLICE_OBJECTS;
      this.#nextKey = undefined;
      all.visit(start, undefined, (key, object) => {
        if (left-- === 0) this.#nextKey = key;
        else this.#set(this.#term.read(object), key, object);
        return left >= 0;
      });
      if (this.isBuilt) return;
      await afterTimeSlice();
    }
  }

  apply({ key, object, previous }: CacheEvent): void {
    if (this.#nextKey !== undefined && key >= this.#nextKey) return;
    const before = previous ? this.#term.read(previous) : ABSENT;
    const after = object ? this.#term.read(object) : ABSENT;
    if (before !== after) this.#delete(before, key);
    // An object that could not be read when it was indexed may be readable now.
    if (after !== UNKNOWN) this.#delete(UNKNOWN, key);
    if (object) this.#set(after, key, object);
  }

  #set(value: IndexValue, key: string, object: CachedObject): void {
    if (value === ABSENT) return;
    let tree = this.#trees.get(value);
    if (tree === undefined) {
      tree = ObjectTree.empty();
      this.#trees.set(value, tree);
    }
    tree.set(key, object);
  }

  #delete(value: IndexValue, key: string): void {
    const tree = this.#trees.get(value);
    tree?.delete(key);
    if (tree?.size === 0) this.#trees.delete(value);
  }

  /** Undefined if joining the objects of the values would take long. */
  candidates(values: readonly string[]): ObjectTree | undefined {
    const trees = [...values, UNKNOWN as IndexValue].flatMap((value) => this.#trees.get(value) ?? []);
    const [largest = ObjectTree.empty(), ...others] = trees.sort((a, b) => b.size - a.size);
    if (others.length === 0) return largest;
    if (others.reduce((sum, { size }) => sum + size, 0) > JOINED_OBJECTS_MAX) return undefined;
    const joined = largest.snapshot();
    for (const other of others) {
      other.visit("", undefined, (key, object) => {
        joined.set(key, object);
        return true;
      });
    }
    return joined;
  }
}

/** The indexes of one live tree. */
export class ObjectIndexes {
  readonly #all: ObjectTree;
  readonly #indexes = new Map<string, ObjectIndex>();

  constructor(all: ObjectTree) {
    this.#all = all;
  }

  /** Starts the index of a term if there is none; a promise while it is being built. */
  prepare(term: IndexTerm, nowMs: number): Promise<void> | undefined {
    let index = this.#indexes.get(term.id);
    if (index === undefined) {
      const labels = [...this.#indexes.values()].filter(({ isLabel }) => isLabel);
      if (term.isLabel && labels.length >= LABEL_INDEXES_MAX) return undefined;
      index = new ObjectIndex(term, this.#all);
      this.#indexes.set(term.id, index);
    }
    index.usedMs = nowMs;
    return index.isBuilt ? undefined : index.built;
  }

  /** The objects that the term may select, as of now; undefined if the list has to scan. */
  candidates(term: IndexTerm): ObjectTree | undefined {
    const index = this.#indexes.get(term.id);
    return index?.isBuilt ? index.candidates(term.values) : undefined;
  }

  /** After the change was made in the live tree. */
  apply(event: CacheEvent): void {
    if (this.#indexes.size > 0) for (const index of this.#indexes.values()) index.apply(event);
  }

  /** Drops the indexes that no list has used since `sinceMs`. */
  dropUnused(sinceMs: number): void {
    for (const [id, { usedMs, isBuilt }] of this.#indexes) {
      if (isBuilt && usedMs < sinceMs) this.#indexes.delete(id);
    }
  }
}
