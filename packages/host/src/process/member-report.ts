/**
 * What a member reports to its parent process over Node's IPC channel. A member with a channel stops when the
 * channel closes, so that a killed parent leaves no orphans.
 */

/** Sent by the member. */
export type MemberReport =
  /**
   * It serves requests; `leader` is the name of the current leader, as far as it knows. `drainMs` is the time
   * that its flags add to a graceful shutdown.
   */
  | { readonly event: "ready"; readonly leader: string | undefined; readonly drainMs: number }
  | { readonly event: "leader"; readonly leader: string | undefined }
  /** It can't run; the process ends after this. */
  | { readonly event: "failed"; readonly code: string; readonly message: string };

/** Sent to the member: shut down gracefully. Equivalent to SIGTERM, and works without signals (Windows). */
export interface StopOrder {
  readonly order: "stop";
  /** All members are stopping, so leadership is not transferred. */
  readonly isWholeCluster: boolean;
}

/** Set by `quorate cluster` for its members. */
export const MEMBER_VARIABLE = "QUORATE_CLUSTER_MEMBER";

/** Whether another process has started this one and listens. */
export function isSupervised(): boolean {
  return process.send !== undefined;
}

/**
 * Whether the parent is `quorate cluster`, which stops its members itself; other supervisors send signals.
 */
export function isClusterMember(): boolean {
  return isSupervised() && process.env[MEMBER_VARIABLE] !== undefined;
}

/** Does nothing without a parent. Resolves once the report is sent. */
export function reportToParent(report: MemberReport): Promise<void> {
  return new Promise((resolve) => {
    if (!process.send || !process.connected) return resolve();
    process.send(report, undefined, {}, () => resolve());
  });
}
