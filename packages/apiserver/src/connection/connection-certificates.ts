/**
 * The client certificate of each connection, read when its first request comes and kept as long as the
 * connection, or until other authorities are trusted.
 */
import type { TLSSocket } from "node:tls";
import {
  CertificateAuthorities,
  type CertifiedSocket,
  readShownCertificate,
  type ShownCertificate,
  type TrustedAuthorities,
} from "@quorate/auth";
import type { TlsMaterial } from "../api-server-options.ts";
import type { Exchange } from "../exchange.ts";

const NONE: ShownCertificate = {
  certificate: undefined,
  proxyCertificate: undefined,
  isCertificateUnknown: false,
};

/** Reads the certificate of a connection once; forgotten with the connection. */
export class ConnectionCertificates {
  #known = new WeakMap<object, ShownCertificate>();
  #authorities: TrustedAuthorities;

  constructor(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">) {
    this.#authorities = readAuthorities(tls, tls.proxyCa === undefined);
  }

  of(exchange: Exchange): ShownCertificate {
    const { socket } = exchange.request;
    let known = this.#known.get(socket);
    if (known === undefined) {
      // A connection that is gone can't be asked any more; its requests are not answered either.
      if (socket.destroyed) return NONE;
      known = readShownCertificate(socket as TLSSocket as CertifiedSocket, this.#authorities);
      this.#known.set(socket, known);
    }
    return known;
  }

  /** Who is connected stays so only where the new authorities vouch for him, too. */
  renew(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">): void {
    this.#authorities = readAuthorities(tls, false);
    this.#known = new WeakMap();
  }
}

function readAuthorities(
  { clientCa, proxyCa = "" }: Pick<TlsMaterial, "clientCa" | "proxyCa">,
  isHandshakeEnough: boolean,
): TrustedAuthorities {
  const [users, proxies] = [new CertificateAuthorities(clientCa), new CertificateAuthorities(proxyCa)];
  return { users, proxies, isHandshakeEnough };
}
