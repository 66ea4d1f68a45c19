/**
 * Caches each connection's client certificate from its first request until it closes or the client CAs
 * change.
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
  #cas: TrustedAuthorities;

  constructor(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">) {
    this.#cas = readAuthorities(tls, tls.proxyCa === undefined);
  }

  of(exchange: Exchange): ShownCertificate {
    const { socket } = exchange.request;
    let known = this.#known.get(socket);
    if (known === undefined) {
      // A closed connection has no certificate any more; its requests get no response either.
      if (socket.destroyed) return NONE;
      known = readShownCertificate(socket as TLSSocket as CertifiedSocket, this.#cas);
      this.#known.set(socket, known);
    }
    return known;
  }

  /** Open connections stay authenticated only if the new CAs verify their certificates too. */
  renew(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">): void {
    this.#cas = readAuthorities(tls, false);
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
