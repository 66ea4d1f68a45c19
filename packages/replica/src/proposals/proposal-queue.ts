/**
 * This member's proposals from the request to the response. A proposal is attempted by handing it to the
 * leader of one term, who appends it in that term or never. So an attempt of term t is known to have failed
 * as soon as an entry of a later term is applied here: everything of term t that will ever be committed has
 * been applied before it. Only then, or when the leader says that it did not append, is a proposal attempted
 * again. Nothing is ever written twice.
 *
 *   attempt in term 4 -> leader dies -> entry of term 5 is applied -> attempt again in term 5
 *
 * Where the connection broke and the leader stays, the same attempt is repeated under its number: the leader
 * drops it if it had already arrived. Safety: the rejection of a repeated attempt says nothing about the
 * first time, since the leader may have restarted in between.
 */

import { kvError } from "@quorate/mvcc";
import type { MemberId } from "@quorate/raft";
import type { LogCommand } from "../codec/command-codec.ts";
import { onAbort } from "../kv/abort-listener.ts";
import { type Proposal, proposalBytes } from "./proposal-codec.ts";

/** Bound: pending proposals; more are rejected with TOO_MANY_REQUESTS. */
const PENDING_MAX = 20_000;
/** Bound: an attempt takes further proposals up to this size. */
const ATTEMPT_BYTES = 512 * 1024;

interface PendingProposal extends Proposal {
  /** The decoded command, so that it need not be read again when it is applied. */
  readonly decoded: unknown;
  deadline: number;
  /** Fails instead of being attempted in any other term; 0: any. */
  readonly onlyTerm: number;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
  /** Number of the batch that it is attempted in, 0 while it waits. */
  attempt: number;
  attemptTerm: number;
  /** Whether that batch was sent more than once. */
  isRepeated: boolean;
  /** Stops listening to the caller's signal. */
  release: (() => void) | undefined;
}

/** Proposals ready to be handed to a leader, in their order. */
export interface Attempt {
  readonly sequence: number;
  readonly proposals: readonly Proposal[];
}

/** All pending proposals of this member. */
export class ProposalQueue {
  readonly #origin: MemberId;
  readonly #pending = new Map<number, PendingProposal>();
  #waiting: PendingProposal[] = [];
  /** Attempts that may have got lost on their way, by number, ascending. */
  #doubtful: (readonly [sequence: number, proposals: readonly PendingProposal[]])[] = [];
  #nextCounter: number;
  #failures = 0;
  #nextAttempt = 1;
  #closed: Error | undefined;

  /** `firstCounter` must differ between restarts, so that entries of an earlier run match no proposal. */
  constructor(origin: MemberId, firstCounter: number) {
    this.#origin = origin;
    this.#nextCounter = firstCounter;
  }

  /** How much there is to be handed to a leader: proposals, and attempts to be repeated. */
  get waiting(): number {
    return this.#waiting.length + this.#doubtful.length;
  }

  get size(): number {
    return this.#pending.size;
  }

  /** Commands that timed out; not those that were applied with an error. */
  get failures(): number {
    return this.#failures;
  }

  /** Resolves with a command's result once it has been applied here. */
  add(
    command: Uint8Array,
    decoded: unknown,
    options: {
      readonly deadline: number;
      readonly signal?: AbortSignal | undefined;
      readonly onlyTerm?: number;
    },
  ): Promise<unknown> {
    if (this.#closed) return Promise.reject(this.#closed);
    if (this.#pending.size >= PENDING_MAX && !this.#hasPriority(decoded as LogCommand)) {
      return Promise.reject(kvError("TOO_MANY_REQUESTS"));
    }
    const { signal } = options;
    if (signal?.aborted) return Promise.reject(signal.reason as Error);
    return new Promise((resolve, reject) => {
      const counter = this.#nextCounter++;
      const proposal: PendingProposal = {
        origin: this.#origin,
        counter,
        command,
        decoded,
        deadline: options.deadline,
        onlyTerm: options.onlyTerm ?? 0,
        resolve,
        reject,
        attempt: 0,
        attemptTerm: 0,
        isRepeated: false,
        release: undefined,
      };
      proposal.release = onAbort(signal, (reason) => this.#fail(proposal, reason));
      this.#pending.set(counter, proposal);
      this.#waiting.push(proposal);
    });
  }

  /** Takes waiting proposals to be attempted in `term`; undefined if none waits. */
  takeAttempt(term: number): Attempt | undefined {
    const batch: PendingProposal[] = [];
    let bytes = 0;
    let taken = 0;
    for (const proposal of this.#waiting) {
      const size = proposalBytes(proposal.command);
      if (batch.length > 0 && bytes + size > ATTEMPT_BYTES) break;
      taken++;
      if (!this.#pending.has(proposal.counter)) continue;
      if (proposal.onlyTerm !== 0 && proposal.onlyTerm !== term) {
        this.#lose(proposal, kvError("LEADER_CHANGED"));
        continue;
      }
      bytes += size;
      batch.push(proposal);
    }
    this.#waiting = taken === this.#waiting.length ? [] : this.#waiting.slice(taken);
    if (batch.length === 0) return undefined;
    const sequence = this.#nextAttempt++;
    for (const proposal of batch) {
      proposal.attempt = sequence;
      proposal.attemptTerm = term;
      proposal.isRepeated = false;
    }
    return { sequence, proposals: batch };
  }

  /** The connection that attempts were sent over broke: they are to be repeated. */
  doubt(): void {
    const attempts = new Map<number, PendingProposal[]>();
    for (const proposal of this.#pending.values()) {
      if (proposal.attempt === 0) continue;
      const batch = attempts.get(proposal.attempt);
      if (batch) batch.push(proposal);
      else attempts.set(proposal.attempt, [proposal]);
    }
    this.#doubtful = [...attempts].sort(([a], [b]) => a - b);
  }

  /**
   * Passes the attempts of `term` that are in doubt to `send` again, in the order of their numbers, until it
   * reports that one was not sent. False if there are more.
   */
  repeat(term: number, send: (attempt: Attempt) => boolean): boolean {
    while (this.#doubtful.length > 0) {
      const [sequence, proposals] = this.#doubtful[0]!;
      const batch = proposals.filter(
        ({ attempt, attemptTerm, counter }) =>
          attempt === sequence && attemptTerm === term && this.#pending.has(counter),
      );
      if (batch.length > 0) {
        for (const proposal of batch) proposal.isRepeated = true;
        if (!send({ sequence, proposals: batch })) return false;
      }
      this.#doubtful.shift();
    }
    return true;
  }

  /** The attempt was not appended and never will be: its proposals wait again. */
  refused(sequence: number): void {
    const again: PendingProposal[] = [];
    for (const proposal of this.#pending.values()) {
      if (proposal.attempt === sequence && !proposal.isRepeated) again.push(proposal);
    }
    this.#waitAgain(again);
  }

  /** An entry of `term` is about to be applied: attempts of earlier terms can't succeed any more. */
  termApplied(term: number): void {
    const again: PendingProposal[] = [];
    for (const proposal of this.#pending.values()) {
      if (proposal.attempt !== 0 && proposal.attemptTerm < term) again.push(proposal);
    }
    this.#waitAgain(again);
    this.#doubtful = this.#doubtful.filter(([sequence, all]) =>
      all.some(({ attempt }) => attempt === sequence),
    );
  }

  /** A snapshot skipped entries up to one of `term`: the outcome of attempts up to that term is unknown. */
  skippedTo(term: number): void {
    for (const proposal of [...this.#pending.values()]) {
      if (proposal.attempt === 0 || proposal.attemptTerm > term) continue;
      this.#lose(proposal, kvError("LEADER_CHANGED"));
    }
  }

  /** This member's own proposal, when it is about to be applied; undefined for one nobody waits for. */
  find(counter: number): { readonly decoded: unknown } | undefined {
    return this.#pending.get(counter);
  }

  /** The proposal is committed and being applied: it waits for its result, however long that takes. */
  applying(counter: number): void {
    const proposal = this.#pending.get(counter);
    if (proposal) proposal.deadline = Number.POSITIVE_INFINITY;
  }

  resolve(counter: number, result: unknown): void {
    const proposal = this.#pending.get(counter);
    if (!proposal) return;
    this.#pending.delete(counter);
    proposal.release?.();
    proposal.resolve(result);
  }

  reject(counter: number, error: Error): void {
    const proposal = this.#pending.get(counter);
    if (proposal) this.#fail(proposal, error);
  }

  /** Fails timed-out proposals: NO_LEADER if nothing can have been written, TIMEOUT otherwise. */
  expire(now: number): void {
    for (const proposal of [...this.#pending.values()]) {
      if (proposal.deadline > now) continue;
      this.#lose(proposal, kvError(proposal.attempt === 0 ? "NO_LEADER" : "TIMEOUT"));
    }
  }

  /** Fails everything, now and from now on. */
  close(error: Error): void {
    this.#closed = error;
    for (const proposal of [...this.#pending.values()]) this.#fail(proposal, error);
    this.#waiting = [];
    this.#doubtful = [];
  }

  /** Leases are revoked and renewed even while other writes are rejected. Bound: twice PENDING_MAX. */
  #hasPriority(command: LogCommand): boolean {
    const { op } = command.op === "as-user" ? command.command : command;
    return (op === "lease-revoke" || op === "lease-checkpoint") && this.#pending.size < 2 * PENDING_MAX;
  }

  #waitAgain(proposals: PendingProposal[]): void {
    if (proposals.length === 0) return;
    for (const proposal of proposals) proposal.attempt = 0;
    this.#waiting = proposals.concat(this.#waiting);
  }

  #lose(proposal: PendingProposal, error: Error): void {
    this.#failures++;
    this.#fail(proposal, error);
  }

  #fail(proposal: PendingProposal, error: Error): void {
    if (!this.#pending.delete(proposal.counter)) return;
    proposal.release?.();
    proposal.reject(error);
  }
}
