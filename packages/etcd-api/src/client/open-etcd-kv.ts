/** Opens the Kv port over an external etcd (or another Quorate's store, which is the same to clients). */
import { type Clock, CodedError, type Random, SystemClock, systemRandom } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import { parseEndpoint } from "./endpoint-address.ts";
import type { EtcdTls } from "./etcd-connection.ts";
import { EtcdEndpoints } from "./etcd-endpoints.ts";
import { EtcdKv } from "./etcd-kv.ts";

/** Endpoints, TLS and timeouts; the defaults are those of kube-apiserver's etcd client. */
export interface EtcdKvClientOptions {
  /** Addresses of members of one cluster, in the order in which they are to be tried. */
  readonly endpoints: readonly string[];
  /** TLS for https endpoints; a function is called for each connection, so that rotated files are used. */
  readonly tls?: EtcdTls | (() => EtcdTls | Promise<EtcdTls>);
  /** The default timeout of a call. */
  readonly requestTimeoutMs?: number;
  readonly connectTimeoutMs?: number;
  /** The idle time before a keep-alive ping; etcd rejects less than 5 s. */
  readonly keepAliveMs?: number;
  readonly keepAliveTimeoutMs?: number;
  /** The key that a read barrier reads; it need not exist, but the client must be allowed to read it. */
  readonly barrierKey?: string;
  /**
   * A key that may be written to determine watch progress on etcd versions that send progress notifications
   * too early. If it can't be written, the notifications are trusted.
   */
  readonly progressKey?: string;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Logs a failover, and when no endpoint responds. */
  readonly note?: (text: string) => void;
  /**
   * For an owner that keeps what it has read. Called once if the store turns out to be restored or emptied:
   * its revision went back, or all endpoints are of one other cluster. All later calls fail with `reason`.
   */
  readonly replaced?: (reason: Error) => void;
}

const REQUEST_TIMEOUT_MS = 7_000;
const CONNECT_TIMEOUT_MS = 2_000;
const KEEP_ALIVE_MS = 10_000;
const KEEP_ALIVE_TIMEOUT_MS = 5_000;
const PROGRESS_KEY = "quorate/watch-progress";

/**
 * Opens a client, which connects on first use. Throws BAD_ENDPOINT for an invalid address. If no endpoint
 * responds, calls time out with UNAVAILABLE, and the message lists each endpoint's error.
 */
export function openEtcdKv(options: EtcdKvClientOptions): Kv {
  const { tls, clock = new SystemClock() } = options;
  if (options.endpoints.length === 0) throw new CodedError("BAD_ENDPOINT", "an etcd endpoint is required");
  const requestTimeoutMs = options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS;
  const barrierKey = Buffer.from(options.barrierKey ?? "\0");
  const endpoints = new EtcdEndpoints({
    endpoints: options.endpoints.map((text) => parseEndpoint(text, tls !== undefined)),
    tls: typeof tls === "function" || tls === undefined ? tls : () => tls,
    clock,
    random: options.random ?? systemRandom(),
    connectTimeoutMs: options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS,
    keepAliveMs: options.keepAliveMs ?? KEEP_ALIVE_MS,
    keepAliveTimeoutMs: options.keepAliveTimeoutMs ?? KEEP_ALIVE_TIMEOUT_MS,
    progressKey: Buffer.from(options.progressKey ?? PROGRESS_KEY),
    note: options.note ?? (() => {}),
    barrierKey,
    replaced: options.replaced,
  });
  return new EtcdKv({ endpoints, clock, requestTimeoutMs, barrierKey });
}
