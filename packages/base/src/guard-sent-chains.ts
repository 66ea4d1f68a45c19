/**
 * Node 24.21 and 26.8 ask `getPeerX509Certificate` whether a verified client has a certificate. That call
 * takes the CA certificates that the client sent out of the connection and never frees them: 8 KiB for each,
 * up to a MiB for a handshake (nodejs/node#65579).
 */
import { type KeylogServer, onHandshake } from "./on-handshake.ts";

interface SocketInside {
  readonly _handle?: { getPeerX509Certificate?: () => unknown } | null;
  getPeerCertificate(): { readonly raw?: unknown } | null;
  prependOnceListener(event: "secure", listener: () => void): unknown;
}

const isPresent = (): boolean => true;

/**
 * Answers that question in the call's place, for a socket whose handshake has just ended, with what its
 * `getPeerCertificate` gave. `getPeerX509Certificate` can't be used on the socket afterwards.
 */
export function guardSentChain(socket: object, certificate: { readonly raw?: unknown } | null): void {
  const { _handle: handle } = socket as SocketInside;
  // Safety: a resumed session without a certificate is still left to Node, which does not authorize it.
  if (handle && certificate?.raw) handle.getPeerX509Certificate = isPresent;
}

/** For all connections of `server`. */
export function guardSentChains(server: KeylogServer<SocketInside>): void {
  onHandshake(server, (socket) => () => guardSentChain(socket, socket.getPeerCertificate()));
}
