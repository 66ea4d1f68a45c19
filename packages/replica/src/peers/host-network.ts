/**
 * The HostNetwork port: what the peer transport takes from the operating system, TCP and name resolution.
 * The simulator provides its own, and so runs the real transport on simulated byte streams. TLS is not part
 * of the port.
 */
import { promises as dns, type LookupAddress, lookup } from "node:dns";
import {
  connect,
  createServer,
  type LookupFunction,
  type NetConnectOpts,
  type Server,
  type Socket,
} from "node:net";

/** The first three are the functions of `node:net` and `node:dns` with the same names. */
export interface HostNetwork {
  readonly connect: (options: NetConnectOpts, connected: () => void) => Socket;
  readonly createServer: (accept: (socket: Socket) => void) => Server;
  readonly lookup: LookupFunction;
  /**
   * Queries the name servers for exactly this name, without a thread, /etc/hosts or search domains. Resolves
   * with no address where they know none, and rejects if they do not respond.
   */
  readonly queryDns?: (host: string) => Promise<readonly LookupAddress[]>;
}

const QUERY_TIMEOUT_MS = 2000;

async function queryDns(host: string): Promise<readonly LookupAddress[]> {
  const resolver = new dns.Resolver({ timeout: QUERY_TIMEOUT_MS, tries: 1 });
  const query = (family: 4 | 6): Promise<LookupAddress[]> =>
    resolver[`resolve${family}`](host).then(
      (addresses) => addresses.map((address) => ({ address, family })),
      (error: NodeJS.ErrnoException) => {
        if (error.code === dns.NOTFOUND || error.code === dns.NODATA) return [];
        throw error;
      },
    );
  const addresses = await query(4);
  return addresses.length > 0 ? addresses : query(6);
}

/** The operating system's. */
export const NODE_NETWORK: HostNetwork = { connect, createServer, lookup, queryDns };
