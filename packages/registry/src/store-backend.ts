/**
 * What the object stores need once for each Kv. With --etcd-servers-overrides a server has several, and their
 * revisions are unrelated: a resourceVersion means something only to the resources of one backend.
 */
import type { Clock } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import { ChangeFeed } from "./cache/change-feed.ts";
import { CacheFreshness } from "./cache-freshness.ts";
import { LeasePool } from "./lease-pool.ts";
import { STORE_DEFAULTS } from "./store-defaults.ts";

/** A Kv that holds objects. */
export interface ObjectKv {
  readonly kv: Kv;
  /**
   * Whether the value of a key would be stored differently now (key rotation); a no-op update then rewrites
   * it.
   */
  readonly isStale?: ((key: string) => Promise<boolean>) | undefined;
}

/** A Kv that holds some built-in resources instead of the main one. */
export interface StoreOverride extends ObjectKv {
  /** The resources, as `ResourceTable.keyPrefix`. Services and IPAddresses must be in the same Kv. */
  readonly keyPrefixes: readonly string[];
}

/** A Kv with its change feed, its consistent reads and its TTL leases. */
export interface StoreBackend extends ObjectKv {
  readonly feed: ChangeFeed;
  readonly freshness: CacheFreshness;
  /** Undefined if Events do not expire. */
  readonly eventLeases: LeasePool | undefined;
}

/** The settings that all backends share; see ObjectStoresOptions. */
export interface BackendSettings {
  readonly clock: Clock;
  readonly requestTimeoutMs?: number | undefined;
  readonly eventTtlSeconds?: number | undefined;
}

const REQUEST_TIMEOUT_MS = 10_000;

/** `root` is the prefix of all keys, with a trailing slash. The caller starts and closes the feed. */
export function openStoreBackend(
  { kv, isStale }: ObjectKv,
  root: string,
  settings: BackendSettings,
): StoreBackend {
  const {
    clock,
    requestTimeoutMs = REQUEST_TIMEOUT_MS,
    eventTtlSeconds = STORE_DEFAULTS.eventTtlSeconds,
  } = settings;
  const feed = new ChangeFeed(kv, clock, root);
  return {
    kv,
    isStale,
    feed,
    freshness: new CacheFreshness(feed, clock, requestTimeoutMs),
    eventLeases: eventTtlSeconds > 0 ? new LeasePool(kv, clock, eventTtlSeconds) : undefined,
  };
}
