/**
 * Sends the applied state to followers that need entries which the log no longer has: one transfer a follower
 * at a time, over a connection of its own. What is sent is the current state, which may be newer than the
 * point that raft named; the message says which.
 */
import type { MemberId, Message, SnapshotMeta } from "@quorate/raft";
import type { PeerTransport } from "../peers/peer-transport.ts";
import type { AppliedState } from "../state/applier.ts";
import { encodeState } from "./snapshot-codec.ts";

/** Callbacks for the outcome of transfers. */
export interface SnapshotSenderHandlers {
  began(to: MemberId): void;
  /** The transfer of the state at `index` ended after `ms`; raft goes on from there, or tries again. */
  finished(to: MemberId, ok: boolean, ms: number, index: number): void;
  note(line: string): void;
  now(): number;
}

/** The transfers of one member. */
export class SnapshotSender {
  readonly #transport: PeerTransport;
  readonly #handlers: SnapshotSenderHandlers;
  /** The index of each transfer in progress. */
  readonly #active = new Map<MemberId, number>();

  constructor(transport: PeerTransport, handlers: SnapshotSenderHandlers) {
    this.#transport = transport;
    this.#handlers = handlers;
  }

  /** A transfer in progress still needs the entries after this index; undefined if there is none. */
  oldestIndex(): number | undefined {
    let oldest: number | undefined;
    for (const index of this.#active.values()) if (oldest === undefined || index < oldest) oldest = index;
    return oldest;
  }

  /** Starts the transfer that raft's `snap` message asks for, unless one to that member is in progress. */
  send(message: Message, state: AppliedState): void {
    const to = message.to;
    if (this.#active.has(to)) return;
    const { appliedIndex: index, appliedTerm: term } = state.store;
    const meta: SnapshotMeta = { index, term, conf: state.membership.conf };
    this.#active.set(to, index);
    const head = { message: { ...message, snapshot: meta }, meta };
    this.#handlers.note(`sending a snapshot at index ${index} to member ${to.toString(16)}`);
    const begun = this.#handlers.now();
    this.#handlers.began(to);
    const finish = (ok: boolean, outcome: string): void => {
      this.#active.delete(to);
      this.#handlers.note(`the snapshot for member ${to.toString(16)} ${outcome}`);
      this.#handlers.finished(to, ok, this.#handlers.now() - begun, index);
    };
    const history = state.store.freeze();
    this.#transport
      .sendSnapshot(to, head, encodeState(history))
      .finally(() => history.release())
      .then(
        () => finish(true, "arrived"),
        (error: Error) => finish(false, `failed: ${error.message}`),
      );
  }
}
