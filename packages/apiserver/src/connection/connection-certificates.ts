/**
 * Caches each connection's client certificate from its first request until it closes or the client CAs
 * change.
 */
import type { TLSSocket } from "node:tls";
import {
  CaBundle,
  type CertifiedSocket,
  type PresentedCertificate,
  readPresentedCertificate,
  type TrustedCaBundles,
} from "@quorate/auth";
import type { TlsMaterial } from "../api-server-options.ts";
import type { Exchange } from "../exchange.ts";

const NONE: PresentedCertificate = {
  certificate: undefined,
  proxyCertificate: undefined,
  isCertificateUnknown: false,
};

/** Reads the certificate of a connection once; forgotten with the connection. */
export class ConnectionCertificates {
  #known = new WeakMap<object, PresentedCertificate>();
  #cas: TrustedCaBundles;

  constructor(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">) {
    this.#cas = readCaBundle(tls, tls.proxyCa === undefined);
  }

  of(exchange: Exchange): PresentedCertificate {
    const { socket } = exchange.request;
    let known = this.#known.get(socket);
    if (known === undefined) {
      // A closed connection has no certificate any more; its requests get no response either.
      if (socket.destroyed) return NONE;
      known = readPresentedCertificate(socket as TLSSocket as CertifiedSocket, this.#cas);
      this.#known.set(socket, known);
    }
    return known;
  }

  /** Open connections stay authenticated only if the new CAs verify their certificates too. */
  renew(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">): void {
    this.#cas = readCaBundle(tls, false);
    this.#known = new WeakMap();
  }
}

function readCaBundle(
  { clientCa, proxyCa = "" }: Pick<TlsMaterial, "clientCa" | "proxyCa">,
  isHandshakeEnough: boolean,
): TrustedCaBundles {
  const [users, proxies] = [new CaBundle(clientCa), new CaBundle(proxyCa)];
  return { users, proxies, isHandshakeEnough };
}
