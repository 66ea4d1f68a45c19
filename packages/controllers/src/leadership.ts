/**
 * The leader election port: decides which member runs the controllers that run once per cluster. With the
 * built-in store it is the Raft leader, otherwise the holder of a Lease.
 */
export interface Leadership {
  readonly isLeader: boolean;
  /** Calls back on every change; returns a function that unsubscribes. */
  onChange(changed: () => void): () => void;
}
