/**
 * The HostNetwork port: what the peer transport takes from the operating system, TCP and name resolution.
 * The simulator provides its own, and so runs the real transport on simulated byte streams. TLS is not part
 * of the port.
 */
import { lookup } from "node:dns";
import {
  connect,
  createServer,
  type LookupFunction,
  type NetConnectOpts,
  type Server,
  type Socket,
} from "node:net";

/** The functions of `node:net` and `node:dns` with the same names. */
export interface HostNetwork {
  readonly connect: (options: NetConnectOpts, connected: () => void) => Socket;
  readonly createServer: (accept: (socket: Socket) => void) => Server;
  readonly lookup: LookupFunction;
}

/** The operating system's. */
export const NODE_NETWORK: HostNetwork = { connect, createServer, lookup };
