/**
 * Sends and receives one replica's snapshots, and coordinates their installation between Raft and the state.
 */
import { kvError, type StateStorage, type StoreOptions } from "@quorate/mvcc";
import type { MemberId, MemoryRaftLog, Message, Raft, Ready } from "@quorate/raft";
import type { LogWriter } from "../log/log-writer.ts";
import type { PeerTransport, SnapshotHead } from "../peers/peer-transport.ts";
import type { AppliedState } from "../state/applier.ts";
import type { ReplicaCounts } from "../upkeep/replica-counts.ts";
import { SnapshotInstaller } from "./snapshot-installer.ts";
import { type ArrivedSnapshot, SnapshotReceiver } from "./snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot-sender.ts";

/** The parts of a replica that a snapshot touches. */
export interface SnapshotExchangeOptions {
  readonly self: MemberId;
  readonly raft: Raft;
  readonly raftLog: MemoryRaftLog;
  readonly writer: LogWriter;
  readonly transport: PeerTransport;
  readonly storage: StateStorage;
  readonly counts: ReplicaCounts;
  readonly now: () => number;
  readonly storeOptions: StoreOptions;
  /** Processes Raft's pending Readies. */
  readonly takeReadies: () => void;
  /** Switches all parts to the received state. */
  readonly replaceState: (arrived: ArrivedSnapshot) => void;
  /** The state is at `index`; Raft continues from there. */
  readonly applied: (index: number) => void;
  /** Runs what may break an invariant. */
  readonly guard: (run: () => void) => void;
  readonly wake: () => void;
  readonly note: (line: string) => void;
  readonly failed: (error: Error) => void;
}

/** The sending and receiving half of one member. */
export class SnapshotExchange {
  readonly #options: SnapshotExchangeOptions;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;
  readonly #installer: SnapshotInstaller;
  /** The index of the snapshot that has arrived at a member, until that has caught up. */
  readonly #catchingUp = new Map<MemberId, number>();

  constructor(options: SnapshotExchangeOptions) {
    const { raft, raftLog, guard, wake, note } = options;
    this.#options = options;
    this.#sender = new SnapshotSender(options.transport, {
      began: (to) => options.counts.snapshotsSent.began(to),
      finished: (to, ok, ms, index) => {
        if (ok) this.#catchingUp.set(to, index);
        options.counts.snapshotsSent.ended(to, ok, ms);
        raft.reportSnapshot(to, ok);
        wake();
      },
      note,
      now: options.now,
    });
    this.#receiver = new SnapshotReceiver(options.storage, options.storeOptions, {
      committedIndex: () => raft.status().commit,
      offer: (head) => this.#offer(head),
      note,
    });
    this.#installer = new SnapshotInstaller({
      writer: options.writer,
      take: (meta) => this.#receiver.take(meta),
      replaceState: (arrived) => guard(() => options.replaceState(arrived)),
      installed: (meta) =>
        guard(() => {
          raftLog.installSnapshot(meta);
          options.applied(meta.index);
          wake();
        }),
      failed: options.failed,
    });
  }

  /** Whether a snapshot is being installed: no other Ready may be processed meanwhile. */
  get isInstalling(): boolean {
    return this.#installer.isBusy;
  }

  /**
   * The index after which entries are needed by a member that receives a snapshot, or catches up after one:
   * without them it would need the next snapshot at once. Undefined if there is no such member. One that has
   * reached `keptFrom`, after which entries are retained anyway, has caught up.
   */
  neededFrom(keptFrom: number): number | undefined {
    const { raft, transport } = this.#options;
    let oldest = this.#sender.oldestIndex();
    for (const [member, start] of this.#catchingUp) {
      const match = raft.status().progress.get(member)?.match;
      if (match === undefined || match >= keptFrom || !transport.isConnected(member))
        this.#catchingUp.delete(member);
      else oldest = Math.min(oldest ?? keptFrom, Math.max(start, match));
    }
    return oldest;
  }

  /** Sends the state that raft's `snap` message asks for. */
  send(message: Message, state: AppliedState): void {
    this.#sender.send(message, state);
  }

  /** A peer sends its state. */
  receive(from: MemberId, head: SnapshotHead, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    if (head.message.to !== this.#options.self) return Promise.reject(kvError("STOPPED"));
    return this.#counted(from, this.#receiver.receive(from, head, chunks));
  }

  /** Raft wants the snapshot of a Ready installed. */
  install(ready: Ready & { readonly snapshot: NonNullable<Ready["snapshot"]> }): void {
    this.#installer.install(ready.snapshot, ready);
  }

  close(): void {
    this.#installer.close();
  }

  async #counted(from: MemberId, receiving: Promise<void>): Promise<void> {
    const { counts, now } = this.#options;
    const begun = now();
    counts.snapshotsReceived.began(from);
    let ok = false;
    try {
      await receiving;
      ok = true;
    } finally {
      counts.snapshotsReceived.ended(from, ok, now() - begun);
    }
  }

  /** Lets raft decide about a snapshot whose state is here; resolves when it is installed, or not wanted. */
  #offer(head: SnapshotHead): Promise<boolean> {
    const { raft, transport, takeReadies } = this.#options;
    return this.#installer.offer(() => {
      raft.step(head.message);
      // The leader may have died while its snapshot came in: its last message must not make it the leader
      // again.
      const { from } = head.message;
      if (!transport.isConnected(from)) raft.loseLeader(from);
      takeReadies();
    });
  }
}
