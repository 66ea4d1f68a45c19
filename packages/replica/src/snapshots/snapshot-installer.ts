/**
 * Replaces state and log with a received snapshot in a crash-safe order: the state is switched first, then
 * the log is reset. After a crash between the two, the next start completes it (`recoverReplica`). No other
 * Ready may be processed meanwhile.
 */
import { CodedError } from "@quorate/base";
import type { Ready, SnapshotMeta } from "@quorate/raft";
import type { LogWriter } from "../log/log-writer.ts";
import type { ArrivedSnapshot } from "./snapshot-receiver.ts";

/** What the installer changes of the replica. */
export interface SnapshotInstallerOptions {
  readonly writer: LogWriter;
  /** The received state at `meta`; undefined if it has not arrived. */
  readonly take: (meta: SnapshotMeta) => ArrivedSnapshot | undefined;
  /** The new state is durable: switch all parts to it. */
  readonly replaceState: (arrived: ArrivedSnapshot) => void;
  /** The log's reset is durable, and may be reported to Raft. */
  readonly installed: (meta: SnapshotMeta) => void;
  readonly failed: (error: Error) => void;
}

/** One installation at a time. */
export class SnapshotInstaller {
  readonly #options: SnapshotInstallerOptions;
  #decide: ((installed: boolean) => void) | undefined;
  #busy = false;

  constructor(options: SnapshotInstallerOptions) {
    this.#options = options;
  }

  /** Whether an installation is in progress. */
  get isBusy(): boolean {
    return this.#busy;
  }

  /** `step` passes the message to Raft; resolves with true once installed, with false if Raft ignores it. */
  offer(step: () => void): Promise<boolean> {
    return new Promise((resolve) => {
      this.#decide = resolve;
      step();
      if (!this.#busy) this.#decided(false);
    });
  }

  /** Raft wants the snapshot at `meta`; `ready` is what it wants written with it. */
  install(meta: SnapshotMeta, ready: Ready): void {
    const { take, replaceState, writer, installed, failed } = this.#options;
    const arrived = take(meta);
    if (!arrived) {
      failed(
        new CodedError("SNAPSHOT_BROKEN", `raft wants a snapshot at index ${meta.index} that is not here`),
      );
      return;
    }
    this.#busy = true;
    const point = { index: meta.index, term: meta.term };
    arrived.staged.commit(point).then(() => {
      replaceState(arrived);
      writer.reset(point, ready, () => {
        this.#busy = false;
        installed(meta);
        this.#decided(true);
      });
    }, failed);
  }

  /** Nothing will be installed any more. */
  close(): void {
    this.#decided(false);
  }

  #decided(installed: boolean): void {
    this.#decide?.(installed);
    this.#decide = undefined;
  }
}
