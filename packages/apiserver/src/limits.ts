/** The limits of the API server, and their defaults. */
import { JSON_DEPTH_MAX } from "@quorate/object";

/** Every bound of the API server in one place, with kube-apiserver's defaults. */
export interface Limits {
  /** Bytes of a request body; more is a 413. */
  readonly bodyBytesMax: number;
  /** Bytes of all headers of a request; more is a 431. */
  readonly headerBytesMax: number;
  /** Requests without `timeout=` end after this. */
  readonly requestTimeoutMs: number;
  /** Requests in flight; more are a 429. With APF the sum of both is the total number of seats. */
  readonly readingInFlightMax: number;
  readonly mutatingInFlightMax: number;
  /** Whether APF is enabled, or only the two max-in-flight limits above apply. */
  readonly isFair: boolean;
  /** If several processes serve one port: this one's fraction of the seats. */
  readonly seatPart: { readonly index: number; readonly count: number };
  /** Memory that requests may hold at a time, with APF; Infinity for any. */
  readonly requestBytesMax: number;
  /** The fraction of HTTP/2 requests after which the connection gets a GOAWAY. */
  readonly goawayChance: number;
  /** A client must have sent its headers by then. */
  readonly headersTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  /** Connections that get a large TLS read buffer; further ones get a small one. */
  readonly largeReadBuffersMax: number;
  /** A client that reads none of its pending output is disconnected after this. */
  readonly clientStallMs: number;
  /** Connections without a request are closed after this. */
  readonly idleTimeoutMs: number;
  /** Concurrent HTTP/2 streams of a connection. */
  readonly streamsPerConnectionMax: number;
  /** Bytes of a request body that an HTTP/2 client may send before the server has read any. */
  readonly streamWindowBytes: number;
  /**
   * Stream resets of a connection: `burst` at once, then `rate` a second; beyond it the connection is read
   * more slowly.
   */
  readonly streamResets: { readonly burst: number; readonly rate: number };
  /** Megabytes of pending responses for one HTTP/2 client, beyond which its new streams are not accepted. */
  readonly connectionQueueMb: number;
  /** Watches without timeoutSeconds live this long, up to twice. */
  readonly minRequestTimeoutSeconds: number;
  /**
   * JSON nesting of a body. Deviation: kube-apiserver accepts 10,000 levels; no kind has more than a few
   * dozen.
   */
  readonly jsonDepthMax: number;
  /**
   * Objects in the lists of a body; more is a 413. Deviation: 3 MiB hold a million empty ones, each of which
   * gets its defaults, managed fields and errors.
   */
  readonly listedObjectsMax: number;
  /** Responses above this are compressed for clients that accept gzip. */
  readonly gzipThresholdBytes: number;
  /** Requests that take this long are recorded with their latency breakdown; 0: all of them. */
  readonly slowRequestMs: number;
  /** Bytes a second in each direction of an upgraded exec, attach, port-forward or proxy; 0: no limit. */
  readonly tunnelBytesPerSecond: number;
  /** At shutdown the ends of watches are spread over at most this time; 0: all end at once. */
  readonly watchTerminationMs: number;
  /** At shutdown the port stays open until requests have drained, and new ones get a 429. */
  readonly shutdownSendsRetryAfter: boolean;
}

/** kube-apiserver's values, where it has one. */
export const DEFAULT_LIMITS: Limits = {
  bodyBytesMax: 3 * 1024 * 1024,
  headerBytesMax: 1024 * 1024,
  requestTimeoutMs: 60_000,
  readingInFlightMax: 400,
  mutatingInFlightMax: 200,
  isFair: true,
  seatPart: { index: 0, count: 1 },
  requestBytesMax: Number.POSITIVE_INFINITY,
  goawayChance: 0,
  headersTimeoutMs: 32_000,
  handshakeTimeoutMs: 10_000,
  largeReadBuffersMax: 500,
  clientStallMs: 120_000,
  idleTimeoutMs: 90_000,
  streamsPerConnectionMax: 100,
  streamWindowBytes: 256 * 1024,
  streamResets: { burst: 10_000, rate: 2_000 },
  connectionQueueMb: 64,
  minRequestTimeoutSeconds: 1800,
  jsonDepthMax: JSON_DEPTH_MAX,
  listedObjectsMax: 100_000,
  gzipThresholdBytes: 128 * 1024,
  slowRequestMs: 500,
  tunnelBytesPerSecond: 0,
  watchTerminationMs: 0,
  shutdownSendsRetryAfter: false,
};
