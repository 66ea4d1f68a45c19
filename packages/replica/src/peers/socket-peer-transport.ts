/**
 * The PeerTransport over mTLS (or plain TCP if the operator chose it): one outgoing connection to each peer
 * for messages (two on a slow link, see `peer-channel.ts`), one more for each snapshot. A connection of
 * either direction that breaks is reported at once (ADR 0010).
 *
 * A member that is connected to this one is also reached at the URLs of its `hello`. The leader may have
 * joined or moved while this member was away, and sends the entries that say so only once it gets a response.
 */
import type { Server, Socket } from "node:net";
import { type Clock, CodedError, type Random } from "@quorate/base";
import type { MemberId } from "@quorate/raft";
import { IncomingSnapshot, snapshotBroken } from "../snapshots/incoming-snapshot.ts";
import { OutgoingSnapshot } from "../snapshots/outgoing-snapshot.ts";
import { type HostNetwork, NODE_NETWORK } from "./host-network.ts";
import { HostResolver } from "./host-resolver.ts";
import { PeerChannel } from "./peer-channel.ts";
import { type Hello, PEER_PROTOCOL_VERSION } from "./peer-frame.ts";
import { PeerInbound } from "./peer-inbound.ts";
import { listenForPeers, type PeerListen, type PeerTls, parsePeerUrl } from "./peer-socket.ts";
import { PeerTraffic, type PeerTrafficCounts } from "./peer-traffic.ts";
import type { Peer, PeerHandlers, PeerMessage, PeerTransport, SnapshotHead } from "./peer-transport.ts";

/** This member's identity, listen addresses and certificates. */
export interface SocketPeerTransportOptions {
  readonly self: MemberId;
  readonly clusterId: bigint;
  readonly listen: readonly PeerListen[];
  /** The ID of this member's data directory. */
  readonly directoryId?: bigint;
  /** Absent: plain TCP. */
  readonly tls?: PeerTls;
  /** Called before each handshake: resolves with reloaded certificates if they changed. Never rejects. */
  readonly renewTls?: () => Promise<PeerTls | undefined>;
  /** See PeerListener. */
  readonly join?: (socket: Socket) => void;
  /** Absent: the operating system's. */
  readonly network?: HostNetwork;
  readonly clock: Clock;
  readonly random: Random;
  /** The idle timeout, after which a connection is re-established; default 2 s. */
  readonly silenceMs?: number;
  /** Logs one line. */
  readonly note?: (line: string) => void;
}

const SILENCE_MS = 2000;

/** Members connected by sockets. */
export class SocketPeerTransport implements PeerTransport {
  readonly #options: SocketPeerTransportOptions;
  readonly #links = new Map<MemberId, PeerChannel>();
  readonly #inbound = new Set<PeerInbound>();
  /** Transfers to this member, by sender and id. */
  readonly #snapshots = new Map<string, IncomingSnapshot>();
  readonly #traffic = new PeerTraffic();
  readonly #network: HostNetwork;
  #peers: readonly Peer[] = [];
  #servers: Server[] = [];
  #tls: PeerTls | undefined;
  #handlers: PeerHandlers | undefined;
  #closed = false;

  private constructor(options: SocketPeerTransportOptions) {
    this.#options = options;
    this.#tls = options.tls;
    const { network = NODE_NETWORK, clock } = options;
    this.#network = { ...network, lookup: new HostResolver(network, clock).lookup };
  }

  /** Listens; throws PORT_IN_USE and the like. Connections are served from `start` on. */
  static async listen(options: SocketPeerTransportOptions): Promise<SocketPeerTransport> {
    const transport = new SocketPeerTransport(options);
    try {
      for (const listen of options.listen) await transport.listenOn(listen);
    } catch (error) {
      await transport.close();
      throw error;
    }
    return transport;
  }

  /** Listens on one more address; throws like `listen`. */
  async listenOn(address: PeerListen): Promise<void> {
    const { network, note, join, renewTls } = this.#options;
    const server = await listenForPeers(address, this.#tls, {
      accept: (socket) => this.#accept(socket),
      network,
      note,
      join,
      renewTls: renewTls && (() => this.reloadTls()),
    });
    if (this.#closed) server.close();
    else this.#servers.push(server);
  }

  start(handlers: PeerHandlers): void {
    this.#handlers = handlers;
  }

  setPeers(peers: readonly Peer[]): void {
    this.#peers = peers;
    this.#updateLinks();
    // A removed member learns of its removal when it reconnects.
    for (const inbound of this.#inbound) {
      if (inbound.from !== undefined && this.#handlers?.isRemoved(inbound.from)) inbound.destroy();
    }
  }

  send(to: MemberId, messages: readonly PeerMessage[]): boolean {
    const sent = this.#links.get(to)?.send(messages) === true;
    if (!sent) {
      this.#traffic.failed(to);
      this.#handlers?.unreachable(to);
    }
    return sent;
  }

  async sendSnapshot(to: MemberId, head: SnapshotHead, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const url = this.#links.get(to)?.main.url;
    if (url === undefined) throw new CodedError("UNAVAILABLE", `member ${to.toString(16)} is not known`);
    const hello = this.#hello(to, "snapshot");
    const { clock, random } = this.#options;
    await this.reloadTls();
    const tls = this.#tls;
    const transferId = (BigInt(random.int(2 ** 31)) << 32n) | BigInt(random.int(2 ** 32));
    const target = { address: parsePeerUrl(url), tls, network: this.#network, hello, clock, transferId };
    await new OutgoingSnapshot(target, head, chunks).run();
  }

  isConnected(member: MemberId): boolean {
    return this.#links.get(member)?.main.connected === true;
  }

  roundTripMs(member: MemberId): number {
    return this.#traffic.newestRoundTripMs(member);
  }

  traffic(): readonly PeerTrafficCounts[] {
    return [...this.#links].map(([id, { main }]) => this.#traffic.counts(id, main.connected));
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
    const closing = this.#servers.map(
      (server) => new Promise<void>((resolve) => server.close(() => resolve())),
    );
    for (const inbound of this.#inbound) inbound.destroy();
    for (const snapshot of this.#snapshots.values()) snapshot.fail(snapshotBroken("the member stops"));
    await Promise.all(closing);
  }

  /** Port numbers listened on, in the order of `listen`: for tests that ask for any free one. */
  ports(): readonly number[] {
    return this.#servers.map((server) => {
      const address = server.address();
      return typeof address === "object" && address ? address.port : 0;
    });
  }

  /** The current TLS settings. */
  get tls(): PeerTls | undefined {
    return this.#tls;
  }

  #hello(to: MemberId, purpose: Hello["purpose"]): Hello {
    const { self, clusterId, directoryId = 0n } = this.#options;
    const peerUrls = this.#handlers?.describe().members.find(({ id }) => id === self)?.peerUrls;
    return { protocol: PEER_PROTOCOL_VERSION, clusterId, from: self, to, purpose, directoryId, peerUrls };
  }

  /** Resolves with the current TLS settings, changed or not: each listener and link must see a change. */
  async reloadTls(): Promise<PeerTls | undefined> {
    const renewed = await this.#options.renewTls?.();
    if (renewed) this.#tls = renewed;
    return this.#tls;
  }

  #updateLinks(): void {
    if (this.#closed) return;
    const wanted = new Map(this.#peers.map(({ id, urls }) => [id, urls]));
    for (const { messagesFrom: id, peerUrls } of this.#inbound) {
      if (id === undefined || peerUrls.length === 0 || this.#handlers?.isRemoved(id)) continue;
      // The membership's come first: it may be the sender that is behind.
      wanted.set(id, [...new Set([...(wanted.get(id) ?? []), ...peerUrls])]);
    }
    for (const [id, link] of this.#links) {
      if (wanted.has(id)) continue;
      link.close();
      this.#links.delete(id);
    }
    for (const [id, urls] of wanted) {
      const link = this.#links.get(id);
      if (link) link.main.setUrls(urls);
      else this.#links.set(id, this.#openLink({ id, urls }));
    }
  }

  #openLink(peer: Peer): PeerChannel {
    const { clock, random, silenceMs = SILENCE_MS } = this.#options;
    return new PeerChannel(peer.urls, {
      hello: () => this.#hello(peer.id, "messages"),
      tls: () => {
        // If they have changed by now, the next attempt uses them.
        void this.reloadTls();
        return this.#tls;
      },
      network: this.#network,
      clock,
      random,
      silenceMs,
      sent: (bytes) => this.#traffic.sent(peer.id, bytes),
      roundTrip: (ms) => this.#traffic.roundTrip(peer.id, ms),
      lost: () => {
        this.#traffic.disconnected(peer.id);
        this.#handlers?.lost(peer.id);
      },
      refused: (refusal, reason) => this.#handlers?.refused(peer.id, refusal, reason),
      note: (reason) => this.#options.note?.(`member ${peer.id.toString(16)} can't be reached: ${reason}`),
    });
  }

  /** The transfer with that ID, which a disconnect may have interrupted, or a new one. */
  #incoming(
    handlers: PeerHandlers,
    from: MemberId,
    { transferId, head }: { readonly transferId: bigint; readonly head: SnapshotHead },
  ): IncomingSnapshot {
    const key = `${from}/${transferId}`;
    const known = this.#snapshots.get(key);
    if (known) return known;
    // A sender that starts a new transfer has abandoned its last; a later leader overrules an earlier one.
    for (const other of this.#snapshots.values()) {
      const isOverruled = other.from === from || other.head.message.term < head.message.term;
      if (isOverruled && !other.isFinished) other.fail(snapshotBroken("another one has begun"));
    }
    const snapshot = new IncomingSnapshot(from, head, this.#options.clock, () => this.#snapshots.delete(key));
    this.#snapshots.set(key, snapshot);
    handlers.snapshot(from, head, snapshot).then(
      () => snapshot.finish(undefined),
      (error: unknown) => {
        snapshot.fail(error as Error);
        snapshot.finish(error);
      },
    );
    return snapshot;
  }

  #accept(socket: Socket): void {
    const handlers = this.#handlers;
    if (!handlers || this.#closed) {
      socket.destroy();
      return;
    }
    const inbound = new PeerInbound(socket, {
      self: this.#options.self,
      clusterId: this.#options.clusterId,
      clock: this.#options.clock,
      handlers,
      snapshot: (from, transferId, head) => this.#incoming(handlers, from, { transferId, head }),
      greeted: (hello) => this.#greeted(inbound, hello.from),
      received: (from, bytes) => this.#traffic.received(from, bytes),
      closed: (hello) => {
        this.#inbound.delete(inbound);
        if (hello?.purpose !== "messages" || this.#closed) return;
        this.#updateLinks();
        // A connection that a newer one has replaced is not reported as lost.
        if (![...this.#inbound].some((other) => other.messagesFrom === hello.from)) handlers.lost(hello.from);
      },
      note: (reason) => this.#options.note?.(reason),
    });
    this.#inbound.add(inbound);
  }

  /** A peer has connected: its previous connection is obsolete, and it is reachable again. */
  #greeted(inbound: PeerInbound, from: MemberId): void {
    if (inbound.messagesFrom !== undefined) {
      for (const other of this.#inbound)
        if (other !== inbound && other.messagesFrom === from) other.destroy();
      this.#updateLinks();
    }
    this.#links.get(from)?.main.wake();
  }
}
