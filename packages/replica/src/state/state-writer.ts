/**
 * Writes the store's batches to the ordered store, each with its applied index. The records of a large delete
 * go into one batch over many turns; everything applied meanwhile is held back and appended to that batch, so
 * that the disk always holds the state of one index.
 */
import { type OpenBatch, openBatch, type StoreWrite } from "@quorate/mvcc";
import type { AppliedState } from "./applied-state.ts";

/** Bound: bytes that are applied but not yet written; beyond it the apply loop waits. */
const UNWRITTEN_BYTES_MAX = 32 * 1024 * 1024;
/**
 * Batches accumulate in the ordered store up to this size, or until the next tick: a write costs two threads
 * a turn, however small it is, and the log has what a crash loses of them.
 */
const STAGED_BYTES_MAX = 128 * 1024;

/** The writer's callbacks. */
export interface StateWriterOptions {
  readonly now: () => number;
  /** Reports how long the ordered store took to write a batch. */
  readonly written: (ms: number) => void;
  /** There is room again, or more to write. */
  readonly wake: () => void;
  readonly failed: (error: Error) => void;
}

/** The writer of one state. */
export class StateWriter {
  /** The applied index of the last batch that the ordered store was given. */
  index: number;
  readonly #state: AppliedState;
  readonly #options: StateWriterOptions;
  #stagedBytes = 0;
  #unwrittenBytes = 0;
  /** Of the entries that were applied since the last batch. */
  #heldBytes = 0;
  #open: OpenBatch | undefined;
  #isWritingOpen = false;
  #waiting: (() => void)[] = [];
  /** Bound: who has waited for one large batch waits for one more at most; no entry begins meanwhile. */
  #isOverdue = false;
  #isClosed = false;

  constructor(state: AppliedState, options: StateWriterOptions) {
    this.#state = state;
    this.#options = options;
    this.index = state.store.appliedIndex;
  }

  get hasRoom(): boolean {
    return !this.#isOverdue && this.#unwrittenBytes + this.#heldBytes < UNWRITTEN_BYTES_MAX;
  }

  /** Whether `write` has a piece of a large batch to do. */
  get hasWork(): boolean {
    const { store } = this.#state;
    return store.isAheadOfDisk && !store.isApplying && !this.#isWritingOpen && !this.#isClosed;
  }

  /** An entry of this many bytes is being applied. */
  applying(bytes: number): void {
    this.#heldBytes += bytes;
  }

  /** Writes the pending batch, with the membership if it changed; of a large batch, the next piece. */
  write(): void {
    const { store, disk } = this.#state;
    if (store.isAheadOfDisk) {
      if (this.hasWork) this.#writePiece();
      return;
    }
    const { writes, hasMembership } = this.#takeBatch();
    disk.stage(writes);
    for (const write of writes) {
      this.#stagedBytes += write.key.length + (write.type === "put" ? write.value.length : 0);
    }
    if (hasMembership || this.#stagedBytes >= STAGED_BYTES_MAX) this.writeStaged();
    this.#isOverdue = false;
    if (this.#waiting.length > 0) for (const run of this.#waiting.splice(0)) run();
  }

  /** Flushes the batches that are staged in the ordered store. */
  writeStaged(): void {
    const bytes = this.#stagedBytes;
    if (bytes === 0) return;
    this.#stagedBytes = 0;
    this.#unwrittenBytes += bytes;
    this.#follow(this.#state.disk.write([]), () => {
      const wasFull = !this.hasRoom;
      this.#unwrittenBytes -= bytes;
      if (wasFull) this.#options.wake();
    });
  }

  /**
   * Calls `run` at a moment at which the ordered store shows all that is applied and no command is half done:
   * at once, unless a large one is in progress. Also when the writer is closed.
   */
  whenWritten(run: () => void): void {
    if (this.#isClosed || !this.#state.store.isAheadOfDisk) run();
    else this.#waiting.push(run);
  }

  /** Nothing more is written: the log has what is held back. */
  close(): void {
    this.#isClosed = true;
    for (const run of this.#waiting.splice(0)) run();
  }

  #writePiece(): void {
    const { store, disk } = this.#state;
    this.#open ??= openBatch(disk);
    const piece = store.takeDeferred();
    if (piece) {
      this.#open.add(piece);
      return;
    }
    const { revision } = store;
    this.#isWritingOpen = true;
    this.#follow(this.#open.write(this.#takeBatch().writes), () => {
      this.#open = undefined;
      this.#isWritingOpen = false;
      store.deferredWritten(revision);
      this.#isOverdue = this.#waiting.length > 0;
      this.write();
      this.#options.wake();
    });
  }

  #takeBatch(): { readonly writes: readonly StoreWrite[]; readonly hasMembership: boolean } {
    const { store, membership } = this.#state;
    const member = membership.takeWrite();
    const { writes, appliedIndex } = store.takeBatch(member && [member]);
    this.index = appliedIndex;
    this.#heldBytes = 0;
    return { writes, hasMembership: member !== undefined };
  }

  #follow(write: Promise<void>, done: () => void): void {
    const { now, written, failed } = this.#options;
    const begun = now();
    const goOn = (): void => {
      written(now() - begun);
      if (!this.#isClosed) done();
    };
    write.then(goOn).catch((error: Error) => {
      if (!this.#isClosed) failed(error);
    });
  }
}
