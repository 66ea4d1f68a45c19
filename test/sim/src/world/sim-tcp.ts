/**
 * TCP between the members' machines, below the product's own peer transport: ordered byte streams with a
 * round trip, on one line whose bandwidth all connections share in turns. The cuts, losses and delays of
 * `SimNetwork` apply as TCP shows them: a segment that does not get through is sent again after a timeout
 * that doubles, and holds up all behind it. Congestion and receive windows are not modelled.
 */
import { EventEmitter } from "node:events";
import { isIP, type Server, type Socket, type TcpNetConnectOpts } from "node:net";
import type { Random } from "@quorate/base";
import type { MemberId } from "@quorate/raft";
import type { HostNetwork } from "@quorate/replica";
import type { Life } from "./life.ts";
import { addressOf, memberAt, SimDns } from "./sim-dns.ts";
import type { SimNetwork } from "./sim-network.ts";
import { type Segment, SimSocket, socketError } from "./sim-socket.ts";

/** What a connection sends in one turn on the line. */
const SEGMENT_BYTES = 16 * 1024;
/** Linux's first retransmission timeouts, of data and of a SYN. */
const RETRANSMIT_MS = 200;
const RETRANSMIT_SYN_MS = 1000;

/** A process on a machine. */
interface Host {
  readonly life: Life;
  readonly sockets: Set<SimSocket>;
  accept: ((socket: Socket) => void) | undefined;
}

/** One direction of a connection. */
interface Flow {
  readonly from: SimSocket;
  readonly to: SimSocket;
  readonly inFlight: { readonly segment: Segment; readonly arrivesAt: number }[];
}

/** All connections of a cluster. */
export class SimTcp {
  readonly dns = new SimDns();
  /** Added to the network's own delay. */
  roundTripMs = 0;
  bitsPerSecond = Number.POSITIVE_INFINITY;
  readonly #network: SimNetwork;
  readonly #random: Random;
  readonly #hosts = new Map<MemberId, Host>();
  /** Machines without power: they do not even refuse a connection. */
  readonly #off = new Set<MemberId>();
  /** Flows that wait for their turn on the line, in order. */
  readonly #turns = new Set<Flow>();
  #isLineBusy = false;

  constructor(network: SimNetwork, random: Random) {
    this.#network = network;
    this.#random = random;
  }

  /** The network as a new process of the member sees it. */
  attach(id: MemberId, life: Life): HostNetwork {
    const host: Host = { life, sockets: new Set(), accept: undefined };
    const lookup = this.dns.resolverOf(life);
    if (life.alive) {
      this.#hosts.set(id, host);
      this.#off.delete(id);
    }
    return {
      lookup,
      queryDns: (name) => this.dns.query(life, name),
      createServer: (accept) => serverOf(host, accept),
      connect: (options, connected) => {
        const socket = socketOf(id, host).once("connect", connected);
        const { host: name = "", lookup: resolve = lookup } = options as TcpNetConnectOpts;
        if (isIP(name)) this.#sendSyn(socket, memberAt(name), RETRANSMIT_SYN_MS);
        else {
          resolve(name, { all: true }, (error, found) => {
            if (error) socket.destroy(error);
            if (socket.destroyed) return;
            const address = typeof found === "string" ? found : found[0]!.address;
            socket.emit("lookup", null, address, 4, name);
            this.#sendSyn(socket, memberAt(address), RETRANSMIT_SYN_MS);
          });
        }
        return socket as unknown as Socket;
      },
    };
  }

  /** The process has ended and its kernel closes its sockets; with `isPowerLost` nobody is told. */
  detach(id: MemberId, isPowerLost: boolean): void {
    if (isPowerLost) this.#off.add(id);
    for (const socket of this.#hosts.get(id)?.sockets ?? []) {
      if (isPowerLost) socket.dropUnsent();
      socket.destroy();
    }
    this.#hosts.delete(id);
  }

  #passes(from: MemberId, to: MemberId): boolean {
    return !this.#off.has(to) && !this.#network.isCut(from, to);
  }

  #delayMs(from: MemberId, to: MemberId): number {
    const network = this.#network;
    const { dropped } = network.faults;
    const lostMs = dropped > 0 && this.#random.next() < dropped ? RETRANSMIT_MS : 0;
    return Math.max(network.delay() + this.roundTripMs / 2 + lostMs, network.heldMs(from, to));
  }

  #sendSyn(client: SimSocket, to: MemberId, timeoutMs: number): void {
    const { loop } = this.#network;
    const from = client.host;
    loop.after(this.#delayMs(from, to) + this.#delayMs(to, from), () => {
      if (client.destroyed) return;
      const host = this.#hosts.get(to);
      if (!this.#passes(from, to) || !this.#passes(to, from))
        loop.after(timeoutMs, () => this.#sendSyn(client, to, timeoutMs * 2));
      else if (!host?.accept) client.arrived(socketError("ECONNREFUSED", "connect"));
      else {
        const server = socketOf(to, host).pause();
        this.#establish(server, client);
        this.#establish(client, server);
        client.life.after(0, () => client.destroyed || client.emit("connect"));
        host.life.after(this.#delayMs(from, to), () => host.accept?.(server.resume() as unknown as Socket));
      }
    });
  }

  #establish(from: SimSocket, to: SimSocket): void {
    const flow: Flow = { from, to, inFlight: [] };
    from.established(addressOf(to.host), () => {
      this.#turns.add(flow);
      this.#useLine();
    });
  }

  #useLine(): void {
    for (const flow of this.#turns) {
      if (this.#isLineBusy) return;
      this.#turns.delete(flow);
      if (!flow.from.hasUnsent) continue;
      const segment = flow.from.takeSegment(SEGMENT_BYTES);
      if (flow.from.hasUnsent) this.#turns.add(flow);
      const lineMs = segment === "FIN" ? 0 : (segment.length * 8000) / this.bitsPerSecond;
      this.#launch(flow, segment, lineMs);
      if (lineMs === 0) continue;
      this.#isLineBusy = true;
      this.#network.loop.after(lineMs, () => {
        this.#isLineBusy = false;
        this.#useLine();
      });
    }
  }

  #launch(flow: Flow, segment: Segment, lineMs: number): void {
    const { loop } = this.#network;
    const ms = lineMs + this.#delayMs(flow.from.host, flow.to.host);
    flow.inFlight.push({ segment, arrivesAt: loop.now + ms });
    if (flow.inFlight.length === 1) loop.after(ms, () => this.#deliver(flow, RETRANSMIT_MS));
  }

  #deliver(flow: Flow, timeoutMs: number): void {
    const { loop } = this.#network;
    const { from, to, inFlight } = flow;
    if (!this.#passes(from.host, to.host)) {
      if (!from.destroyed || !to.destroyed) loop.after(timeoutMs, () => this.#deliver(flow, timeoutMs * 2));
      return;
    }
    if (to.destroyed) {
      inFlight.length = 0;
      if (!this.#passes(to.host, from.host)) return;
      loop.after(this.#delayMs(to.host, from.host), () => {
        from.dropUnsent();
        from.arrived(socketError("ECONNRESET", "read"));
      });
      return;
    }
    do to.arrived(inFlight.shift()!.segment);
    while (inFlight[0] && inFlight[0].arrivesAt <= loop.now);
    if (inFlight[0]) loop.after(inFlight[0].arrivesAt - loop.now, () => this.#deliver(flow, RETRANSMIT_MS));
  }
}

function socketOf(id: MemberId, { life, sockets }: Host): SimSocket {
  const socket = new SimSocket(id, life);
  sockets.add(socket);
  return socket.once("close", () => sockets.delete(socket));
}

/** A machine has one listener, whatever its port. */
function serverOf(host: Host, accept: (socket: Socket) => void): Server {
  return Object.assign(new EventEmitter(), {
    listen(_where: unknown, listening: () => void): void {
      host.accept = accept;
      host.life.after(0, listening);
    },
    close(closed: () => void): void {
      host.accept = undefined;
      host.life.after(0, closed);
    },
  }) as unknown as Server;
}
