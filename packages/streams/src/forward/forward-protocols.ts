/** Names and numbers of port forwarding. */

/** The subprotocol on SPDY. */
export const FORWARD_PROTOCOL = "portforward.k8s.io";
/** The prefix of the subprotocol for SPDY tunnelled in a WebSocket. */
const TUNNEL_PREFIX = "SPDY/3.1+";
/** The name of the stream header, and of the query parameter, with the port. */
export const PORT_HEADER = "port";
/** The header that pairs a data stream with its error stream. */
export const REQUEST_HEADER = "requestid";

/** The SPDY protocol that a WebSocket's protocol carries; undefined if it is no tunnel. */
export function tunnelledProtocol(name: string): string | undefined {
  return name.startsWith(TUNNEL_PREFIX) && name.endsWith(".k8s.io")
    ? name.slice(TUNNEL_PREFIX.length)
    : undefined;
}

/** Parses a port number from 1 to 65535; undefined if invalid. */
export function readPort(text: string): number | undefined {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port > 0 && port < 65_536 ? port : undefined;
}
