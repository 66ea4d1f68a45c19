/**
 * What all stores of one key prefix share: the cache, the feed behind it, and the store. Both event APIs, and
 * all versions of a resource, share one.
 */
import { type Clock, hasCode } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import type { CachedObject } from "./cache/cached-object.ts";
import type { ChangeFeed } from "./cache/change-feed.ts";
import { HistoryReader } from "./cache/history-reader.ts";
import type { IndexTerm } from "./cache/object-index.ts";
import type { ObjectTree } from "./cache/object-tree.ts";
import { readPastState } from "./cache/read-past-state.ts";
import type { ResourceCache } from "./cache/resource-cache.ts";
import type { Scope } from "./cache/wake-list.ts";
import { WatchCounts } from "./cache/watch-counts.ts";
import type { CacheFreshness } from "./cache-freshness.ts";
import { CompactionProbe } from "./compaction-probe.ts";
import { narrowestTerm } from "./index-term.ts";
import { statusOfKvError } from "./kv-status.ts";
import type { ListView } from "./read-page.ts";
import type { ResourceExtent } from "./resource-store.ts";
import type { Selection } from "./selection.ts";

/** Fewer objects are scanned: an index would cost every write more than it saves a list. */
const INDEXED_OBJECTS_MIN = 256;
/** Bound: values of an `in` under which a watcher waits; it is filed under each after every event. */
const WATCHED_VALUES_MAX = 16;

/** Options of a ResourceBase. */
export interface ResourceBaseOptions {
  readonly kv: Kv;
  readonly clock: Clock;
  readonly cache: ResourceCache;
  readonly feed: ChangeFeed;
  readonly freshness: CacheFreshness;
  /** Resolves once the cache has loaded. */
  readonly loaded: () => Promise<void>;
}

/** The state shared by the stores of one key prefix. */
export class ResourceBase implements ResourceExtent {
  readonly kv: Kv;
  readonly clock: Clock;
  readonly cache: ResourceCache;
  readonly feed: ChangeFeed;
  readonly freshness: CacheFreshness;
  readonly loaded: () => Promise<void>;
  readonly history: CompactionProbe;
  readonly historyReader: HistoryReader;
  readonly watchCounts = new WatchCounts();
  /** States that are being read from the store, so that readers of one revision share the work. */
  readonly #reading = new Map<number, Promise<ObjectTree>>();

  constructor(options: ResourceBaseOptions) {
    this.kv = options.kv;
    this.clock = options.clock;
    this.cache = options.cache;
    this.feed = options.feed;
    this.freshness = options.freshness;
    this.loaded = options.loaded;
    this.history = new CompactionProbe(this.kv, this.clock, this.cache.prefix);
    this.historyReader = new HistoryReader(options);
  }

  countIn(namespace: string): number {
    const { tree, namespaced } = this.cache;
    if (namespace === "" || !namespaced) return tree.size;
    // "0" follows "/".
    return tree.count(`${namespace}/`, `${namespace}0`);
  }

  /** The term by which a selection's objects are best found now. */
  termOf(selection: Selection): IndexTerm | undefined {
    return selection.terms && narrowestTerm(selection.terms, this.cache.tree, selection);
  }

  /** The same for its events. */
  watchedTermOf(selection: Selection): Scope["term"] {
    const terms = selection.terms?.filter(({ values }) => values.length <= WATCHED_VALUES_MAX);
    return terms && narrowestTerm(terms, this.cache.tree, selection);
  }

  /** Builds the index of a selection's term, if a scan would be long; a promise while that takes. */
  prepareIndex({ start, end }: Selection, term: IndexTerm | undefined): Promise<void> | undefined {
    const { tree, indexes } = this.cache;
    if (term === undefined || tree.size < INDEXED_OBJECTS_MIN) return undefined;
    return tree.count(start, end) < INDEXED_OBJECTS_MIN ? undefined : indexes.prepare(term, this.clock.now());
  }

  /** The current state, with the candidates of an index if there is one. */
  liveView({ start }: Selection, term: IndexTerm | undefined): Omit<ListView, "limit"> {
    const { tree, indexes } = this.cache;
    return { tree, candidates: term && indexes.candidates(term), revision: this.feed.revision, start };
  }

  get averageBytes(): number {
    const { tree, bytes } = this.cache;
    return tree.size === 0 ? 0 : bytes / tree.size;
  }

  watchesOf(namespace: string, name: string): number {
    return this.watchCounts.concerning(namespace, name);
  }

  /**
   * The state at a revision that the cache no longer has. Throws COMPACTED where the store has not either.
   */
  readState(revision: number): Promise<ObjectTree> {
    let reading = this.#reading.get(revision);
    if (!reading) {
      reading = this.#read(revision).finally(() => this.#reading.delete(revision));
      this.#reading.set(revision, reading);
    }
    return reading;
  }

  /** One object as it was; undefined where it was not there. Throws COMPACTED as `readState` does. */
  async readObject(key: string, revision: number): Promise<CachedObject | undefined> {
    const { cache } = this;
    try {
      const { kvs } = await this.kv.range({ key: Buffer.from(cache.prefix + key), revision });
      const [kv] = kvs;
      return kv && cache.known(key, kv.modRevision, kv.value);
    } catch (error) {
      throw hasCode(error, "COMPACTED") ? error : statusOfKvError(error);
    }
  }

  async #read(revision: number): Promise<ObjectTree> {
    const tree = await readPastState(this.kv, this.cache, revision).catch((error: unknown) => {
      throw hasCode(error, "COMPACTED") ? error : statusOfKvError(error);
    });
    return this.cache.rememberState(revision, tree, this.clock.now());
  }
}
