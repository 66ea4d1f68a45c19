/**
 * Dials through a Konnectivity proxy in gRPC mode. As in its Go client, each tunnel is one gRPC call on
 * its own connection (sigs.k8s.io/apiserver-network-proxy).
 */

import { randomInt } from "node:crypto";
import { Duplex } from "node:stream";
import { startTimer } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import { type Client, type ClientDuplexStream, connectToPlugin } from "@quorate/config/grpc";
import { hostPort } from "@quorate/webhook";
import type { EgressSocket } from "./egress-settings.ts";
import { PACKET, type Packet, packet, readPacket } from "./konnectivity-packets.ts";

const DIAL_MS = 30_000;
/** Bound: unread data from the proxy. */
const WINDOW_BYTES = 256 * 1024;
/** The limit of a dial request's random id, which is decoded as a double in the response. */
const RANDOM_MAX = 2 ** 47;

/** One connection; the call ends with it. */
class ProxiedConnection extends Duplex {
  readonly opened: Promise<void>;
  readonly #client: Client;
  readonly #call: ClientDuplexStream<Buffer, Packet>;
  #id = 0;
  #isOpen = false;
  #isOver = false;
  #settle: (failure?: Error) => void = () => {};

  constructor({ path }: EgressSocket, target: string) {
    // Safety: its user closes it. A TLS socket on top is destroyed with it, and would lose what is unread.
    super({ allowHalfOpen: true });
    this.#client = connectToPlugin(path, { "grpc-node.flow_control_window": WINDOW_BYTES });
    this.#call = this.#client.makeBidiStreamRequest(
      "/ProxyService/Proxy",
      (bytes: Buffer) => bytes,
      readPacket,
    );
    const timer = startTimer(DIAL_MS, () => this.destroy(new Error("dial timeout, backstop")));
    this.opened = new Promise((resolve, reject) => {
      this.#settle = (failure) => {
        timer.cancel();
        if (failure === undefined) resolve();
        else reject(failure);
      };
    });
    this.#call.on("data", (received: Packet) => this.#take(received));
    // Once it is open, a call that fails ends as one that succeeds: after the data that has arrived.
    this.#call.on("error", (error) => (this.#isOpen ? this.#over() : this.destroy(error)));
    this.#call.on("end", () => this.#over());
    this.on("error", (error) => this.#settle(error));
    const random = randomInt(1, RANDOM_MAX);
    this.#call.write(
      packet(PACKET.DIAL_REQ, [
        [1, "tcp"],
        [2, target],
        [3, random],
      ]),
    );
  }

  override _read(): void {
    this.#call.resume();
  }

  override _write(bytes: Buffer, _encoding: BufferEncoding, written: (error?: Error | null) => void): void {
    if (this.#isOver) {
      written();
      return;
    }
    const data = packet(PACKET.DATA, [
      [1, this.#id],
      [3, bytes],
    ]);
    this.#call.write(data, written);
  }

  override _final(done: () => void): void {
    if (this.#isOver) done();
    else this.#call.write(packet(PACKET.CLOSE_REQ, [[1, this.#id]]), () => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#call.cancel();
    this.#client.close();
    done(error);
  }

  #take({ type, fields }: Packet): void {
    if (type === PACKET.DIAL_RSP) {
      const refusal = String(fields.get(1) ?? "");
      this.#id = Number(fields.get(2) ?? 0);
      const failure = refusal === "" ? undefined : new Error(refusal);
      this.#isOpen = failure === undefined;
      this.#settle(failure);
      if (failure !== undefined) this.destroy(failure);
    } else if (type === PACKET.DATA) {
      const data = fields.get(3);
      if (Buffer.isBuffer(data) && !this.push(data)) this.#call.pause();
    } else if (type === PACKET.CLOSE_RSP || type === PACKET.DIAL_CLS) this.#over();
  }

  #over(): void {
    this.#isOver = true;
    this.#settle(new Error("the proxy ended the connection"));
    if (!this.readableEnded && !this.destroyed) this.push(null);
  }
}

/** Dials through the proxy that listens at `at`. */
export async function connectByGrpc(at: EgressSocket, host: string, port: number): Promise<Duplex> {
  const connection = clientConnections.connect(() => new ProxiedConnection(at, hostPort({ host, port })));
  await connection.opened;
  return connection;
}
