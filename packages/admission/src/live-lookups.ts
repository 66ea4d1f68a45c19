/**
 * Plugins read from caches, which may lag behind writes that other servers have acknowledged. As in
 * kube-apiserver, some confirm now and then that their cache is up to date: a live lookup.
 */
import { BoundedCache, type Clock } from "@quorate/base";
import type { ObjectStores } from "@quorate/registry";

/** As kube-apiserver, for a namespace that seems to have no ResourceQuota or LimitRange. */
const TTL_MS = 30_000;
/** Bound: namespaces that are remembered. */
const NAMESPACES_MAX = 10_000;

/** The live lookups of one core resource. */
export class LiveLookups {
  readonly #stores: ObjectStores;
  readonly #resource: string;
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #begunAt = new BoundedCache<string, number>(NAMESPACES_MAX);

  constructor(stores: ObjectStores, resource: string, clock: Clock, ttlMs = TTL_MS) {
    this.#stores = stores;
    this.#resource = resource;
    this.#clock = clock;
    this.#ttlMs = ttlMs;
  }

  /** Resolves when the cache has every acknowledged write; undefined if it had for this namespace lately. */
  refresh(namespace = ""): Promise<void> | undefined {
    const now = this.#clock.now();
    if (now - (this.#begunAt.get(namespace) ?? Number.NEGATIVE_INFINITY) < this.#ttlMs) return undefined;
    const { resource } = this.#stores.store("", this.#resource);
    return this.#stores.latest(resource).then(() => void this.#begunAt.set(namespace, now));
  }
}
