/**
 * Graceful shutdown is requested by SIGINT, SIGTERM, the loss of the terminal (SIGHUP), a stop
 * message from the parent process, or the parent's exit. A second request forces the exit. A terminal's
 * Ctrl-C may arrive twice within a moment (from the terminal and from npm): that counts once.
 *
 * A member's shutdown sequence; each step begins when the previous one is done:
 *
 *   asked                 one of the above; `overdue` ends the process if the rest takes over 9 s
 *   STOPPING=1            systemd is notified
 *   givenUp               a start that still waits for a quorum is aborted
 *   markShuttingDown      /readyz fails; for --shutdown-delay-duration requests are still served
 *   server.stop           no new connections, GOAWAY, watches end, requests get 5 s (`drained`)
 *     endTunnels          exec and port-forward get 2 s of them
 *     abortAll            what is left is aborted
 *   controllers.stop      in parallel, within 2 s: this member's endpoints and leases are removed
 *   stores.close          the watch caches stop
 *   transferLeadership    the leader hands over, unless the whole cluster stops
 *   STOPPED               the error for remaining store calls; then the WAL is synced and closed
 *   exited                the replica's thread has ended, and the process ends by itself
 */

import { isAtTerminal } from "../terminal/terminal.ts";
import { isSupervised, type StopOrder } from "./member-report.ts";

/** Signals this close together are one request. */
export const SAME_REQUEST_MS = 500;

/** Shutdown requests from any source. */
export interface StopSignals {
  /** Resolves with the first request. */
  readonly asked: Promise<string>;
  /** Whether the rest of the cluster was asked to stop as well. */
  readonly isWholeCluster: boolean;
  /** Sets the handler for a second request. */
  onSecond(force: () => void): void;
  /** Stops listening, so that the process can end. */
  close(): void;
}

/** `ignoreInterrupt`: a member leaves a terminal's Ctrl-C to the process that started it. */
export function untilAskedToStop(options: { readonly ignoreInterrupt?: boolean } = {}): StopSignals {
  let askedAt = 0;
  let force: () => void = () => {};
  let resolveAsked: (why: string) => void = () => {};
  const asked = new Promise<string>((resolve) => {
    resolveAsked = resolve;
  });
  const ask = (why: string): void => {
    const now = performance.now();
    if (askedAt === 0) {
      askedAt = now;
      resolveAsked(why);
    } else if (now - askedAt > SAME_REQUEST_MS) {
      force();
    }
  };
  const onInterrupt = () => {
    if (!options.ignoreInterrupt) ask("SIGINT");
  };
  const onTerminate = () => ask("SIGTERM");
  const onHangUp = () => {
    if (isAtTerminal) ask("SIGHUP");
  };
  let isWholeCluster = false;
  const onMessage = (message: StopOrder) => {
    if (message?.order !== "stop") return;
    isWholeCluster ||= message.isWholeCluster;
    ask("an order of the parent process");
  };
  const onDisconnect = () => ask("the end of the parent process");
  process.on("SIGINT", onInterrupt).on("SIGTERM", onTerminate).on("SIGHUP", onHangUp);
  if (isSupervised()) process.on("message", onMessage).on("disconnect", onDisconnect);
  return {
    asked,
    get isWholeCluster() {
      return isWholeCluster;
    },
    onSecond(callback) {
      force = callback;
    },
    close() {
      process.off("SIGINT", onInterrupt).off("SIGTERM", onTerminate).off("SIGHUP", onHangUp);
      process.off("message", onMessage).off("disconnect", onDisconnect);
      if (process.connected) process.disconnect();
    },
  };
}
