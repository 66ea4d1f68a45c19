/** The settings of one store. */

/** A store's IDs and limits. */
export interface StoreOptions {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /**
   * Bytes of the applied state above which `isOverQuota` is true; 0: etcd's default of 2 GiB; below 0: no
   * quota.
   */
  readonly quotaBytes?: number;
  /** The size of the record cache; absent: no cache. */
  readonly cacheBytes?: number;
  /** What one step of a large request may cost; `STEP_COST` if absent. No result depends on it. */
  readonly stepCost?: number;
}
