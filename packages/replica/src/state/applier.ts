/**
 * The apply loop: applies committed entries in order to the store and the membership, and resolves their
 * proposals. A slice lasts a few milliseconds, so that it never delays heartbeats; a large command takes
 * several. A slice ends by passing the store's batch to the `StateWriter`, and only then are its responses
 * sent: watchers have their events by then.
 */

import type { ApplyResult, Command } from "@quorate/mvcc";
import type { Entry, MemberId } from "@quorate/raft";
import { decodeCommand, type LogCommand } from "../codec/command-codec.ts";
import { decodeProposal } from "../proposals/proposal-codec.ts";
import type { ProposalQueue } from "../proposals/proposal-queue.ts";
import type { AppliedState } from "./applied-state.ts";
import { ApplyTimes } from "./apply-times.ts";
import { StateWriter } from "./state-writer.ts";

export type { AppliedState };

/** Bound: how long a slice may take. */
const SLICE_MS = 8;
/** Bound: how long responses wait for watchers that catch up with the history. */
const CATCH_UP_MS = 20;

/** The side effects of applying an entry. */
export interface ApplierHandlers {
  /** A configuration change is to be applied to raft and to the membership. */
  conf(entry: Entry, state: AppliedState): void;
  /** A command of the store was applied. */
  command(command: Command, result: ApplyResult): void;
  /** The names or addresses of members may have changed. */
  membershipChanged(): void;
  /** Entries up to here are applied. */
  applied(index: number): void;
  /** The state can't be read or written: the member must stop. */
  failed(error: Error): void;
  /** There is room again, or something to propose. */
  wake(): void;
}

interface Reply {
  readonly counter: number;
  readonly result: ApplyResult | undefined;
}

/** A command that takes more than one step. */
interface Unfinished {
  readonly command: Command;
  /** Its proposal's counter, if this member proposed it. */
  readonly counter: number | undefined;
  readonly begunAt: number;
}

/** The member's identity, and metrics callbacks. */
export interface ApplierOptions {
  readonly self: MemberId;
  readonly proposals: ProposalQueue;
  readonly now: () => number;
  /** Reports how long the ordered store took to write a batch. */
  readonly written: (ms: number) => void;
}

/** The apply loop of one member. */
export class Applier {
  readonly times = new ApplyTimes();
  readonly #self: MemberId;
  readonly #proposals: ProposalQueue;
  readonly #now: () => number;
  readonly #written: (ms: number) => void;
  readonly #handlers: ApplierHandlers;
  #state: AppliedState;
  #queue: Entry[] = [];
  #at = 0;
  #lastTerm: number;
  #writer: StateWriter;
  #unfinished: Unfinished | undefined;
  #stopped = false;
  /** When the last command finished: one clock reading ends it and begins the next. */
  #doneAt = 0;
  /** When Raft last reported committed entries. */
  committedAt = 0;

  constructor(state: AppliedState, options: ApplierOptions, handlers: ApplierHandlers) {
    this.#state = state;
    this.#self = options.self;
    this.#proposals = options.proposals;
    this.#now = options.now;
    this.#written = options.written;
    this.#handlers = handlers;
    this.#writer = this.#writerOf(state);
    this.#lastTerm = state.store.appliedTerm;
  }

  get state(): AppliedState {
    return this.#state;
  }

  /** Entries that wait to be applied. */
  get backlog(): number {
    return this.#queue.length - this.#at + (this.#unfinished ? 1 : 0);
  }

  get canRun(): boolean {
    return !this.#stopped && (this.#canApply || this.#writer.hasWork);
  }

  /** Writes the state to the ordered store; replaced along with it. */
  get writer(): StateWriter {
    return this.#writer;
  }

  push(entries: readonly Entry[]): void {
    this.committedAt = this.#now();
    if (this.#at === this.#queue.length) {
      this.#queue = entries.slice();
      this.#at = 0;
    } else for (const entry of entries) this.#queue.push(entry);
  }

  /** The state was replaced by a snapshot: entries that it covers are dropped. */
  replace(state: AppliedState): void {
    this.#close();
    this.#state = state;
    this.#writer = this.#writerOf(state);
    this.#lastTerm = state.store.appliedTerm;
    this.#queue = this.#queue.slice(this.#at).filter((entry) => entry.index > state.store.appliedIndex);
    this.#at = 0;
  }

  stop(): void {
    this.#stopped = true;
    this.#close();
  }

  /** Applies a slice of what waits. */
  run(): void {
    if (!this.canRun) return;
    const replies: Reply[] = [];
    const { store } = this.#state;
    const before = store.appliedIndex;
    try {
      if (this.#canApply) this.#applySlice(replies);
      this.#writer.write();
      if (store.appliedIndex === before) return;
      this.#pumpWatches();
    } catch (error) {
      this.#fail(error as Error);
      return;
    }
    for (const reply of replies) this.#respond(reply);
    this.#handlers.applied(store.appliedIndex);
  }

  get #canApply(): boolean {
    return this.#unfinished !== undefined || (this.#at < this.#queue.length && this.#writer.hasRoom);
  }

  #writerOf(state: AppliedState): StateWriter {
    const wake = () => this.#handlers.wake();
    const failed = (error: Error) => this.#fail(error);
    return new StateWriter(state, { now: this.#now, written: this.#written, wake, failed });
  }

  #fail(error: Error): void {
    this.#stopped = true;
    this.#handlers.failed(error);
  }

  /** A partly applied command is dropped with its store, which has neither exposed nor written any of it. */
  #close(): void {
    this.#unfinished = undefined;
    this.#state.store.reads.close();
    this.#writer.close();
  }

  #respond({ counter, result }: Reply): void {
    if (!result) this.#proposals.resolve(counter, undefined);
    else if (!result.ok) this.#proposals.reject(counter, result.error);
    else if (result.deferred && !this.#proposals.find(counter)) result.deferred.release();
    else this.#proposals.resolve(counter, result.deferred ?? result.response);
  }

  #applySlice(replies: Reply[]): void {
    this.#doneAt = this.#now();
    const end = this.#doneAt + SLICE_MS;
    // A long command ends its slice, so that a series of them does not starve the writes.
    if (this.#unfinished) {
      this.#resume(this.#unfinished, end, replies);
      return;
    }
    while (this.#at < this.#queue.length) {
      const entry = this.#queue[this.#at++]!;
      if (entry.term > this.#lastTerm) {
        this.#lastTerm = entry.term;
        this.#proposals.termApplied(entry.term);
        // Proposals that were lost with the last leader wait to be retried.
        this.#handlers.wake();
      }
      if (entry.index > this.#state.store.appliedIndex) this.#apply(entry, replies);
      if (this.#unfinished || this.#doneAt >= end) break;
    }
    if (this.#at === this.#queue.length) {
      this.#queue = [];
      this.#at = 0;
    }
  }

  #apply(entry: Entry, replies: Reply[]): void {
    const { store } = this.#state;
    if (entry.type === "conf") {
      this.#handlers.conf(entry, this.#state);
      store.skip(entry);
      return;
    }
    // The first entry of a term is empty.
    if (entry.data.length === 0) {
      store.skip(entry);
      return;
    }
    const proposal = decodeProposal(entry.data);
    const own = proposal.origin === this.#self ? this.#proposals.find(proposal.counter) : undefined;
    const command = (own?.decoded as LogCommand | undefined) ?? decodeCommand(proposal.command);
    if (command.op === "member-update") {
      this.#state.membership.update(command.member);
      store.skip(entry);
      this.#handlers.membershipChanged();
      if (own) replies.push({ counter: proposal.counter, result: undefined });
      return;
    }
    const counter = own && proposal.counter;
    this.#writer.applying(entry.data.length);
    const result = store.begin(command, entry, own !== undefined);
    if (result) this.#finish({ command, counter, begunAt: this.#doneAt }, result, replies);
    else {
      this.#unfinished = { command, counter, begunAt: this.#doneAt };
      if (own) this.#proposals.applying(proposal.counter);
    }
  }

  #resume(unfinished: Unfinished, end: number, replies: Reply[]): void {
    const { store } = this.#state;
    let result = store.resume();
    while (!result && this.#now() < end) result = store.resume();
    if (!result) return;
    this.#unfinished = undefined;
    this.#finish(unfinished, result, replies);
  }

  #finish({ command, counter, begunAt }: Unfinished, result: ApplyResult, replies: Reply[]): void {
    this.#doneAt = this.#now();
    this.times.add(command, result.ok, this.#doneAt - begunAt);
    this.#handlers.command(command, result);
    if (counter !== undefined) replies.push({ counter, result });
  }

  #pumpWatches(): void {
    const { watches } = this.#state.store;
    if (!watches.hasBacklog) return;
    const end = this.#now() + CATCH_UP_MS;
    while (watches.pump() && this.#now() < end);
  }
}
