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
interface Tray {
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
  readonly #trays = new Map<MemberId, Tray>();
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
    const tray = this.#trayOf(to);
    tray.messages.push(message);
    if (message.kind === "raft" && this.#mayWait(message.message, tray)) this.#hold(to, tray);
    else this.#makeDue(to, tray);
  }

  /**
   * A client of the member waits for the commit of that entry. `isQuorum`: it and the leader form a quorum.
   */
  awaits(member: MemberId, index: number, isQuorum: boolean): void {
    this.#carriedIndex = isQuorum ? index : 0;
    this.#trayOf(member).awaitedIndex = index;
  }

  /** Sends at once, with what waits for that peer; false where it was certainly not sent. */
  sendNow(to: MemberId, message: PeerMessage): boolean {
    const tray = this.#trayOf(to);
    tray.messages.push(message);
    return this.#send(to, tray);
  }

  /** Sends all but what may wait. */
  flush(): void {
    if (this.#due.length === 0) return;
    // Dequeued first: a transport may report a member unreachable at once, which may cause new messages.
    const due = this.#due;
    this.#due = [];
    for (const to of due) {
      const tray = this.#trays.get(to);
      if (tray?.isDue) this.#send(to, tray);
    }
  }

  /** Sends all and forgets the peers: before connections are closed. */
  drain(): void {
    const trays = [...this.#trays];
    this.#trays.clear();
    for (const [to, tray] of trays) if (tray.messages.length > 0) this.#send(to, tray);
  }

  #trayOf(member: MemberId): Tray {
    let tray = this.#trays.get(member);
    if (!tray) {
      tray = {
        messages: [],
        isDue: false,
        awaitedIndex: 0,
        noticedAt: NEVER,
        readAt: NEVER,
        timer: undefined,
      };
      this.#trays.set(member, tray);
    }
    return tray;
  }

  /** Also records in the queue what the message reveals about its follower. */
  #mayWait({ type, entries, commit = 0 }: Message, tray: Tray): boolean {
    if (type === "read-index-resp") tray.readAt = this.#clock.now();
    if (type !== "app") return false;
    const now = this.#clock.now();
    const isSpare = !tray.isDue && tray.awaitedIndex === 0 && now - tray.noticedAt <= BUSY_MS;
    if (commit >= tray.awaitedIndex) tray.awaitedIndex = 0;
    if (entries === undefined) {
      tray.noticedAt = now;
      return isSpare;
    }
    const isCarried = entries.length === 1 && entries[0]!.index === this.#carriedIndex;
    return isSpare && isCarried && now - tray.readAt > READING_MS;
  }

  #hold(to: MemberId, tray: Tray): void {
    tray.timer ??= this.#clock.setTimer(HOLD_MS, () => {
      this.#makeDue(to, tray);
      this.#wake();
    });
  }

  #makeDue(to: MemberId, tray: Tray): void {
    if (!tray.isDue) this.#due.push(to);
    tray.isDue = true;
  }

  #send(to: MemberId, tray: Tray): boolean {
    const { messages } = tray;
    tray.messages = [];
    tray.isDue = false;
    tray.timer?.cancel();
    tray.timer = undefined;
    return this.#transport.send(to, messages);
  }
}
