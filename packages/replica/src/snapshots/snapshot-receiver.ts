/**
 * Receives the leader's snapshot into a staged store beside the one in use, and builds its key index, before
 * Raft sees the message. So the installation is only a rename, and a crash before that leaves the old state.
 */
import { CodedError, hasCode } from "@quorate/base";
import {
  type OrderedStore,
  type StagedState,
  type StateStorage,
  Store,
  type StoreOptions,
} from "@quorate/mvcc";
import type { MemberId, SnapshotMeta } from "@quorate/raft";
import { MemberBook } from "../members/member-book.ts";
import type { SnapshotHead } from "../peers/peer-transport.ts";
import { decodeState } from "./snapshot-codec.ts";

/** A state that waits for raft's decision. */
export interface ArrivedSnapshot {
  readonly meta: SnapshotMeta;
  readonly staged: StagedState;
  readonly disk: OrderedStore;
  readonly store: Store;
  readonly membership: MemberBook;
}

/** What the receiver needs of Raft. */
export interface SnapshotReceiverHandlers {
  /** Index up to which this member needs no snapshot. */
  committedIndex(): number;
  /** Steps the message into raft; true if raft wants the state installed. */
  offer(head: SnapshotHead): Promise<boolean>;
  note(line: string): void;
}

/** One transfer at a time. */
export class SnapshotReceiver {
  readonly #storage: StateStorage;
  readonly #options: StoreOptions;
  readonly #handlers: SnapshotReceiverHandlers;
  #busy = false;
  #arrived: ArrivedSnapshot | undefined;

  constructor(storage: StateStorage, options: StoreOptions, handlers: SnapshotReceiverHandlers) {
    this.#storage = storage;
    this.#options = options;
    this.#handlers = handlers;
  }

  /** The received state at `meta`, if any; the caller owns it from now on. */
  take(meta: SnapshotMeta): ArrivedSnapshot | undefined {
    const arrived = this.#arrived;
    if (!arrived || arrived.meta.index !== meta.index || arrived.meta.term !== meta.term) return undefined;
    this.#arrived = undefined;
    return arrived;
  }

  /** Resolves when the state is installed, or is not needed; rejects if it can't be accepted. */
  async receive(from: MemberId, head: SnapshotHead, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { meta } = head;
    // Safety: also for a snapshot that is not needed, whose offer would replace the one being installed.
    if (this.#busy) throw new CodedError("SNAPSHOT_BROKEN", "another snapshot is being received");
    if (meta.index <= this.#handlers.committedIndex()) {
      // Raft reports this member's position to the leader.
      await this.#handlers.offer(head);
      return;
    }
    this.#busy = true;
    let staged: StagedState | undefined;
    try {
      this.#handlers.note(`receiving a snapshot at index ${meta.index} from member ${from.toString(16)}`);
      staged = await this.#storage.stage();
      await decodeState(chunks, staged.store);
      this.#arrived = await this.#open(meta, staged);
      const wanted = await this.#handlers.offer(head);
      // Safety: a state that was taken is being installed, even if the member stops meanwhile: its files may
      // already be the current ones.
      if (this.#arrived === undefined) staged = undefined;
      this.#handlers.note(
        `the snapshot at index ${meta.index} was ${wanted ? "installed" : "not needed any more"}`,
      );
    } finally {
      this.#arrived = undefined;
      this.#busy = false;
      await staged?.discard();
    }
  }

  async #open(meta: SnapshotMeta, staged: StagedState): Promise<ArrivedSnapshot> {
    const disk = staged.store;
    // Safety: everything must be durable before raft may acknowledge it.
    await disk.write([], { sync: true });
    const membership = MemberBook.read((key) => disk.getSync(key));
    const store = await Store.open(disk, this.#options).catch((error: unknown) => {
      if (!hasCode(error, "STATE_DAMAGED")) throw error;
      const line = `the snapshot at index ${meta.index} is not whole, run "quorate verify" on its sender`;
      const problem = `${line}: ${error.details.problem ?? error.message}`;
      this.#handlers.note(problem);
      throw new CodedError("SNAPSHOT_BROKEN", problem);
    });
    if (!membership || store.appliedIndex !== meta.index || store.appliedTerm !== meta.term) {
      const found = `index ${store.appliedIndex} of term ${store.appliedTerm}`;
      throw new CodedError("SNAPSHOT_BROKEN", `the snapshot says index ${meta.index} but holds ${found}`);
    }
    return { meta, staged, disk, store, membership };
  }
}
