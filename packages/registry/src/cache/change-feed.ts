/**
 * Feeds all watch caches of a server: lists everything below the root once, then runs one watch and hands
 * each change to the cache of its prefix. After a lost connection it resumes from its last revision. If that
 * is compacted it relists, and never lets the caches go back behind a revision that they have served.
 */
import type { Clock } from "@quorate/base";
import { CodedError, hasCode, prefixEnd } from "@quorate/base";
import type { Change, Kv, Watch, WatchBatch } from "@quorate/mvcc";
import type { CacheImage, CacheState } from "./cache-image.ts";
import { readPrefix } from "./read-prefix.ts";
import type { Loading, ResourceCache } from "./resource-cache.ts";
import { RevisionTimes } from "./revision-times.ts";

const RETRY_MS = 100;

interface RevisionWaiter {
  readonly revision: number;
  readonly resolve: () => void;
}

/** Keeps caches in step with the store. */
export class ChangeFeed {
  readonly #kv: Kv;
  readonly #clock: Clock;
  readonly #root: string;
  readonly #caches = new Map<string, ResourceCache>();
  /** The cache that the last key belonged to, while it is one of them. */
  #lastFound: ResourceCache | undefined;
  /** Caches that were added later and are still loading, with the changes that arrive meanwhile. */
  readonly #attaching = new Map<ResourceCache, Change[]>();
  /** States of an image that no cache has claimed yet. */
  #inherited = new Map<string, CacheState>();
  #revision = 0;
  readonly #times = new RevisionTimes();
  #watch: Watch | undefined;
  #closed = false;
  #waiters: RevisionWaiter[] = [];
  #watchWaiters: (() => void)[] = [];
  readonly #onRebuilt: (() => void)[] = [];

  constructor(kv: Kv, clock: Clock, root: string) {
    this.#kv = kv;
    this.#clock = clock;
    this.#root = root;
  }

  /** Every change up to this revision is in the caches. */
  get revision(): number {
    return this.#revision;
  }

  /** See `ObjectStores.findRevisionAt`. */
  findRevisionAt(wallMs: number): number | undefined {
    return this.#times.find(wallMs, this.#revision);
  }

  add(cache: ResourceCache): void {
    this.#caches.set(cache.prefix, cache);
    this.#lastFound = undefined;
  }

  remove(cache: ResourceCache): void {
    this.#caches.delete(cache.prefix);
    this.#lastFound = undefined;
    this.#attaching.delete(cache);
  }

  /** Adds a cache to a running feed; resolves when it has reached the feed's revision. */
  async attach(cache: ResourceCache): Promise<void> {
    this.#caches.set(cache.prefix, cache);
    this.#lastFound = undefined;
    this.#inherit(cache);
    // Reading at the feed's revision needs no quorum. It fails if that is compacted, and is unsafe without a
    // watch, since a rebuild that does not know this cache may be about to skip changes.
    let needsBarrier = this.#watch === undefined;
    while (!this.#closed && this.#caches.get(cache.prefix) === cache && !cache.isLoaded) {
      const changes: Change[] = [];
      this.#attaching.set(cache, changes);
      try {
        const revision = needsBarrier ? await this.catchUp() : this.#revision;
        needsBarrier = true;
        const loaded = await this.#read([cache], revision);
        if (cache.isLoaded || this.#attaching.get(cache) !== changes) continue;
        cache.install(loaded.get(cache)!, revision);
        this.#attaching.delete(cache);
        const now = this.#clock.now();
        for (const change of changes) if (change.kv.modRevision > revision) this.#applyChange(change, now);
      } catch (error) {
        if (hasCode(error, "STOPPED")) throw error;
        await this.#pause();
      }
    }
  }

  /** Calls back when the caches were rebuilt: their watchers have lost their position. */
  onRebuilt(callback: () => void): void {
    this.#onRebuilt.push(callback);
  }

  /** A snapshot of the caches; it copies only their chunk lists. */
  image(): CacheImage {
    const loaded = [...this.#caches].filter(([, cache]) => cache.isLoaded);
    const states = [...this.#inherited, ...loaded].map(
      ([prefix, { tree, bytes }]) => [prefix, { tree: tree.snapshot(), bytes }] as const,
    );
    return { revision: this.#revision, states: new Map(states) };
  }

  /** As `start`, without reading: the image comes from a feed with the same caches and the same history. */
  async startFrom({ revision, states }: CacheImage): Promise<void> {
    this.#inherited = new Map(states);
    this.#advance(revision);
    for (const cache of [...this.#caches.values()]) this.#inherit(cache);
    this.#startWatch();
  }

  #inherit(cache: ResourceCache): void {
    const state = this.#inherited.get(cache.prefix);
    if (!state) return;
    this.#inherited.delete(cache.prefix);
    cache.install(state, this.#revision);
  }

  /** Loads and starts to watch; retries until the store responds or the feed is closed. */
  async start(): Promise<void> {
    while (!this.#closed) {
      try {
        await this.#load();
        return;
      } catch (error) {
        if (hasCode(error, "STOPPED")) throw error;
        await this.#pause();
      }
    }
  }

  /**
   * Resolves, with the revision, when the caches have every write acknowledged before the call.
   * Safety: a barrier's response is ordered after the changes that it covers only for a watch that was open
   * and caught up when the barrier was sent, and is still open. A watch that was behind must report the
   * revision itself. If the watch has ended, the barrier is sent again.
   */
  async catchUp(timeoutMs?: number): Promise<number> {
    for (;;) {
      if (this.#closed) throw new CodedError("STOPPED", "the stores are closed");
      const watch = this.#watch;
      const isBehind = watch?.isBehind();
      const revision = await this.#kv.barrier(timeoutMs === undefined ? undefined : { timeoutMs });
      if (this.#revision >= revision) return revision;
      if (watch && watch === this.#watch) {
        if (isBehind) await this.#untilDelivered(watch, revision);
        else this.#advance(revision);
        if (this.#revision >= revision) return revision;
      } else if (!this.#watch) await new Promise<void>((resolve) => this.#watchWaiters.push(resolve));
    }
  }

  /** Also resolves when another watch has started, or none will. */
  #untilDelivered(watch: Watch, revision: number): Promise<void> {
    return new Promise((resolve) => {
      this.#waiters.push({ revision, resolve });
      this.#watchWaiters.push(resolve);
      watch.requestProgress();
    });
  }

  /** Whether `catchUp` is known to have nothing to wait for. */
  get isCaughtUp(): boolean {
    const latest = this.#kv.findLatestRevision?.();
    return latest !== undefined && this.#revision >= latest && !this.#closed;
  }

  /** Resolves when the caches have `revision`; false where `limitMs` pass before. */
  async reach(revision: number, limitMs: number): Promise<boolean> {
    if (this.#revision >= revision) return true;
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(limitMs, () => {
        this.#waiters = this.#waiters.filter((other) => other !== waiter);
        resolve(false);
      });
      const waiter = {
        revision,
        resolve: () => {
          timer.cancel();
          resolve(true);
        },
      };
      this.#waiters.push(waiter);
    });
  }

  close(): void {
    this.#closed = true;
    this.#watch?.cancel();
    this.#watch = undefined;
    this.#wakeFeedWaiters();
  }

  async #load(): Promise<void> {
    const revision = await this.#kv.barrier();
    // Safety: the served revision never goes back, whatever the store returns.
    if (revision < this.#revision)
      throw new Error(`the store went back from ${this.#revision} to ${revision}`);
    const caches = [...this.#caches.values()];
    const loaded = await this.#read(caches, revision);
    if (this.#closed) return;
    for (const [cache, state] of loaded) {
      this.#attaching.delete(cache);
      cache.install(state, revision);
    }
    this.#advance(revision);
    this.#startWatch();
  }

  /** Reads the states of caches at a revision; objects that are already cached are reused. */
  async #read(caches: readonly ResourceCache[], revision: number): Promise<Map<ResourceCache, Loading>> {
    const loading = new Map(caches.map((cache) => [cache, cache.beginLoading()]));
    const prefix = caches.length === 1 ? caches[0]!.prefix : this.#root;
    for await (const kvs of readPrefix(this.#kv, prefix, revision)) {
      for (const kv of kvs) {
        const found = this.#find(kv.key);
        if (found) loading.get(found.cache)?.add(found.key, kv.modRevision, kv.value);
      }
    }
    return loading;
  }

  #startWatch(): void {
    if (this.#closed) return;
    const watch: Watch = this.#kv.watch(
      {
        key: Buffer.from(this.#root),
        rangeEnd: prefixEnd(Buffer.from(this.#root)),
        startRevision: this.#revision + 1,
      },
      {
        batch: (batch) => {
          if (this.#watch === watch) this.#apply(batch);
        },
        closed: (error) => {
          if (this.#watch === watch) this.#ended(error);
        },
      },
    );
    this.#watch = watch;
    this.#wakeFeedWaiters();
  }

  #wakeFeedWaiters(): void {
    const waiters = this.#watchWaiters;
    this.#watchWaiters = [];
    for (const resolve of waiters) resolve();
  }

  #apply(batch: WatchBatch): void {
    const now = this.#clock.now();
    for (const change of batch.changes) this.#applyChange(change, now);
    this.#advance(batch.revision);
  }

  #applyChange(change: Change, nowMs: number): void {
    const found = this.#find(change.kv.key);
    if (!found) {
      // Safety: the change may belong to an inherited state that no cache has claimed yet.
      this.#inherited.clear();
      return;
    }
    const { cache, key } = found;
    const attaching = this.#attaching.size > 0 ? this.#attaching.get(cache) : undefined;
    if (attaching) attaching.push(change);
    else if (change.type === "put") cache.put(key, change.kv.modRevision, change.kv.value, nowMs);
    else cache.delete(key, change.kv.modRevision, nowMs);
  }

  #advance(revision: number): void {
    if (revision <= this.#revision) return;
    this.#times.note(this.#clock.wallMs(), this.#revision);
    this.#revision = revision;
    if (this.#waiters.length === 0) return;
    const waiters = this.#waiters;
    this.#waiters = waiters.filter((waiter) => waiter.revision > revision);
    for (const waiter of waiters) if (waiter.revision <= revision) waiter.resolve();
  }

  #ended(error: Error | undefined): void {
    this.#watch = undefined;
    if (this.#closed) return;
    const resume = (): void => {
      if (this.#closed) return;
      if (hasCode(error, "COMPACTED")) void this.#rebuild();
      else this.#startWatch();
    };
    if (hasCode(error, "SLOW_WATCHER", "COMPACTED")) resume();
    else if (hasCode(error, "STOPPED")) this.#wakeFeedWaiters();
    else this.#clock.setTimer(RETRY_MS, resume);
  }

  async #rebuild(): Promise<void> {
    await this.start().catch(() => undefined);
    if (this.#closed) return;
    for (const callback of this.#onRebuilt) callback();
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      this.#clock.setTimer(RETRY_MS, resolve);
    });
  }

  /** The cache that a key belongs to, and the key's rest: prefixes have two or three segments. */
  #find(bytes: Uint8Array): { readonly cache: ResourceCache; readonly key: string } | undefined {
    const last = this.#lastFound;
    // Keys mostly come in runs of one resource.
    if (last?.owns(bytes)) return { cache: last, key: last.keyOf(bytes) };
    const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("utf8");
    let end = key.indexOf("/", this.#root.length);
    for (let segments = 0; segments < 2 && end >= 0; segments++) {
      const cache = this.#caches.get(key.slice(0, end + 1));
      if (cache) {
        this.#lastFound = cache;
        // Decoded separately: a slice would keep the whole parent string in memory.
        return { cache, key: cache.keyOf(bytes) };
      }
      end = key.indexOf("/", end + 1);
    }
    return undefined;
  }
}
