/**
 * Node 24.21 and 26.8 drop a client's intermediate certificates after verifying it (nodejs/node#65579). They
 * are read before that.
 */
import type { Server } from "node:https";
import { TLSSocket } from "node:tls";
import type { PeerChain } from "@quorate/auth";
import { guardSentChain, onHandshake } from "@quorate/base";

/** For all connections of `server`: `getPeerCertificate` has the whole chain. */
export function keepChains(server: Server): void {
  onHandshake(server, (socket: TLSSocket) => {
    // The system's time, as in OpenSSL's verification.
    const handshakeAtMs = Date.now();
    return () => {
      const shown = socket.getPeerCertificate(true) as PeerChain | null;
      if (shown === null) return;
      guardSentChain(socket, shown);
      shown.handshakeAtMs = handshakeAtMs;
      const issuer = shown.issuerCertificate;
      // A certificate signed directly by a CA is still available later, to the first caller.
      const isLasting = issuer !== undefined && issuer.issuerCertificate !== issuer;
      socket.getPeerCertificate = () => {
        // Deleting the property would turn the socket into a hash table, which slows every read and write.
        if (!isLasting) socket.getPeerCertificate = TLSSocket.prototype.getPeerCertificate;
        return shown;
      };
    };
  });
}
