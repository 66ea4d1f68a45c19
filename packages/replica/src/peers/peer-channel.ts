/**
 * Everything that goes to one peer. Normally that is one connection. While large entries queue up in it,
 * heartbeats, ReadIndex messages and calls to the leader take a second one, so that reads and lease renewals
 * do not wait for the entries. It is opened when it is first needed, and only to peers that offer it.
 *
 * Safety: these messages may overtake any other. A heartbeat commits only what its receiver has acknowledged,
 * and a read still waits until its index is applied. Appends, their responses and proposals keep their order.
 */
import type { MessageType } from "@quorate/raft";
import { PeerLink, type PeerLinkOptions } from "./peer-link.ts";
import type { PeerMessage } from "./peer-transport.ts";

const PRIORITY_TYPES: ReadonlySet<MessageType> = new Set([
  "heartbeat",
  "heartbeat-resp",
  "read-index",
  "read-index-resp",
]);

function hasPriority(one: PeerMessage): boolean {
  return one.kind === "raft"
    ? PRIORITY_TYPES.has(one.message.type)
    : one.kind === "ask" || one.kind === "answer";
}

/** The outgoing connections to one peer. */
export class PeerChannel {
  /** This connection alone determines whether the peer is connected or lost. */
  readonly main: PeerLink;
  readonly #options: PeerLinkOptions;
  #priority: PeerLink | undefined;

  constructor(urls: readonly string[], options: PeerLinkOptions) {
    this.#options = options;
    this.main = new PeerLink(urls, {
      ...options,
      lost: () => {
        // The peer may come back with another release, or at another address.
        this.#closePriority();
        options.lost();
      },
    });
  }

  /** False if the messages for the main connection were dropped. */
  send(messages: readonly PeerMessage[]): boolean {
    const { main } = this;
    if (!main.isCongested || !main.offersPriority) return main.send(messages);
    this.#priority ??= this.#openPriority();
    const first = messages.filter(hasPriority);
    if (first.length === 0 || !this.#priority.send(first)) return main.send(messages);
    return first.length === messages.length || main.send(messages.filter((one) => !hasPriority(one)));
  }

  close(): void {
    this.main.close();
    this.#closePriority();
  }

  #openPriority(): PeerLink {
    const ignore = (): void => {};
    const hello = () => ({ ...this.#options.hello(), purpose: "priority" }) as const;
    // Without it everything takes the main connection, which reports what is wrong with the peer.
    return new PeerLink([this.main.url!], {
      ...this.#options,
      hello,
      roundTrip: ignore,
      lost: ignore,
      note: ignore,
    });
  }

  #closePriority(): void {
    this.#priority?.close();
    this.#priority = undefined;
  }
}
