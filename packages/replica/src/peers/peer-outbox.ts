/**
 * Batches the messages to each peer, so that those of a turn travel in one frame.
 *
 * While commits follow each other closely, messages that no client of a follower waits for are piggybacked on
 * the next frame to it, since alone they would cost both sides a turn: a commit index update, and a single
 * entry whose proposer forms a quorum with the leader. Safety: to Raft this is a slow link; nothing is
 * dropped or reordered.
 */
import type { Clock, Timer } from "@quorate/base";
import type { MemberId, Message } from "@quorate/raft";
import type { PeerMessage, PeerTransport } from "./peer-transport.ts";

/** Bound: how long a message is held, and so the delay added for a follower's watchers. */
const HOLD_MS = 5;
/** After a longer pause between two commits no frame is expected soon. */
const BUSY_MS = 5;
/** For so long after a read a follower gets entries at once: its next read would wait for their sync. */
const READING_MS = 1000;
const NEVER = Number.NEGATIVE_INFINITY;

/** The queue for one peer. */
interface PeerQueue {
  messages: PeerMessage[];
  isDue: boolean;
  /** The last entry that it proposed, until it is sent that commit index; else 0. */
  awaitedIndex: number;
  noticedAt: number;
  readAt: number;
  timer: Timer | undefined;
}

/** What waits to be sent, by peer. */
export class PeerOutbox {
  readonly #transport: Pick<PeerTransport, "send">;
  readonly #clock: Clock;
  readonly #wake: () => void;
  readonly #queues = new Map<MemberId, PeerQueue>();
  #due: MemberId[] = [];
  /** An entry that needs no follower but its proposer to be committed. */
  #carriedIndex = 0;

  /** `wake` is called when a message has waited long enough, and is to lead to a `flush`. */
  constructor(transport: Pick<PeerTransport, "send">, clock: Clock, wake: () => void) {
    this.#transport = transport;
    this.#clock = clock;
    this.#wake = wake;
  }

  add(to: MemberId, message: PeerMessage): void {
    const queue = this.#queueOf(to);
    queue.messages.push(message);
    if (message.kind === "raft" && this.#mayWait(message.message, queue)) this.#hold(to, queue);
    else this.#makeDue(to, queue);
  }

  /**
   * A client of the member waits for the commit of that entry. `isQuorum`: it and the leader form a quorum.
   */
  awaits(member: MemberId, index: number, isQuorum: boolean): void {
    this.#carriedIndex = isQuorum ? index : 0;
    this.#queueOf(member).awaitedIndex = index;
  }

  /** Sends at once, with what waits for that peer; false if it was certainly not sent. */
  sendNow(to: MemberId, message: PeerMessage): boolean {
    const queue = this.#queueOf(to);
    queue.messages.push(message);
    return this.#send(to, queue);
  }

  /** Sends all but what may wait. */
  flush(): void {
    if (this.#due.length === 0) return;
    // Dequeued first: a transport may report a member unreachable at once, which may cause new messages.
    const due = this.#due;
    this.#due = [];
    for (const to of due) {
      const queue = this.#queues.get(to);
      if (queue?.isDue) this.#send(to, queue);
    }
  }

  /** Sends all and forgets the peers: before connections are closed. */
  drain(): void {
    const queues = [...this.#queues];
    this.#queues.clear();
    for (const [to, queue] of queues) if (queue.messages.length > 0) this.#send(to, queue);
  }

  #queueOf(member: MemberId): PeerQueue {
    let queue = this.#queues.get(member);
    if (!queue) {
      queue = {
        messages: [],
        isDue: false,
        awaitedIndex: 0,
        noticedAt: NEVER,
        readAt: NEVER,
        timer: undefined,
      };
      this.#queues.set(member, queue);
    }
    return queue;
  }

  /** Also records in the queue what the message reveals about its follower. */
  #mayWait({ type, entries, commit = 0 }: Message, queue: PeerQueue): boolean {
    if (type === "read-index-resp") queue.readAt = this.#clock.now();
    if (type !== "app") return false;
    const now = this.#clock.now();
    const isSpare = !queue.isDue && queue.awaitedIndex === 0 && now - queue.noticedAt <= BUSY_MS;
    if (commit >= queue.awaitedIndex) queue.awaitedIndex = 0;
    if (entries === undefined) {
      queue.noticedAt = now;
      return isSpare;
    }
    const isCarried = entries.length === 1 && entries[0]!.index === this.#carriedIndex;
    return isSpare && isCarried && now - queue.readAt > READING_MS;
  }

  #hold(to: MemberId, queue: PeerQueue): void {
    queue.timer ??= this.#clock.setTimer(HOLD_MS, () => {
      this.#makeDue(to, queue);
      this.#wake();
    });
  }

  #makeDue(to: MemberId, queue: PeerQueue): void {
    if (!queue.isDue) this.#due.push(to);
    queue.isDue = true;
  }

  #send(to: MemberId, queue: PeerQueue): boolean {
    const { messages } = queue;
    queue.messages = [];
    queue.isDue = false;
    queue.timer?.cancel();
    queue.timer = undefined;
    return this.#transport.send(to, messages);
  }
}
