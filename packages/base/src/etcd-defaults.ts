/** The etcd defaults that are shared by the flags and the store's components. */

/** By the names that settings have. */
export const ETCD_DEFAULTS = {
  heartbeatMs: 100,
  electionMs: 1_000,
  quotaBytes: 2 * 2 ** 30,
  txnOpsMax: 128,
  requestBytesMax: 1_572_864,
  concurrentStreamsMax: 0xffff_ffff,
  keepAliveIntervalMs: 2 * 3_600_000,
  keepAliveTimeoutMs: 20_000,
  learnersMax: 1,
  tokenTtlSeconds: 300,
  bcryptCost: 10,
} as const;
