/**
 * Node copies a server's ALPN protocols for each socket into its shared buffer pool, and keeps the copy.
 * Those twelve bytes can retain a slab of 64 KiB for as long as the connection lasts.
 */
import type { TLSSocket } from "node:tls";

/** Call it after the handshake, which is all that reads them. False if this Node keeps them elsewhere. */
export function dropAlpnOffer(socket: TLSSocket): boolean {
  const options = (socket as { _tlsOptions?: { ALPNProtocols?: unknown } })._tlsOptions;
  if (options?.ALPNProtocols === undefined) return false;
  options.ALPNProtocols = undefined;
  return true;
}
