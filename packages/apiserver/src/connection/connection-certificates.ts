/**
 * Caches each connection's client certificate from its first request until it closes, the client CAs change
 * or a CA of its chain expires. Revocation is checked then and whenever the revocations change, never per
 * request.
 */
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import {
  CaBundle,
  type CertifiedSocket,
  type PresentedCertificate,
  type Revocations,
  readPresentedCertificate,
  type TrustedCaBundles,
} from "@quorate/auth";
import type { Clock } from "@quorate/base";
import type { TlsMaterial } from "../api-server-options.ts";
import type { Exchange } from "../exchange.ts";

const NONE: PresentedCertificate = {
  certificate: undefined,
  proxyCertificate: undefined,
  isCertificateUnknown: false,
};
const REVOKED: PresentedCertificate = { ...NONE, isCertificateRevoked: true };

/** Reads the certificate of a connection once; forgotten with the connection. */
export class ConnectionCertificates {
  #known = new WeakMap<object, PresentedCertificate>();
  #cas: TrustedCaBundles;
  readonly #clock: Clock;
  readonly #revocations: Revocations | undefined;
  /** The open connections whose certificate was accepted. */
  readonly #accepted = new Map<Duplex, PresentedCertificate>();

  constructor(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">, clock: Clock, revocations?: Revocations) {
    this.#clock = clock;
    this.#revocations = revocations;
    // Closing the connection also ends its watches, logs, exec sessions and proxied requests.
    revocations?.onChange(() => {
      this.#known = new WeakMap();
      for (const [socket, presented] of this.#accepted) if (this.#isRevoked(presented)) socket.destroy();
    });
    this.#cas = readCaBundle(tls, tls.proxyCa === undefined);
  }

  of(exchange: Exchange): PresentedCertificate {
    const { socket } = exchange.request;
    let known = this.#known.get(socket);
    const expiresAtMs = known?.issuersExpireAtMs;
    if (known === undefined || (expiresAtMs !== undefined && this.#clock.wallMs() >= expiresAtMs)) {
      // A closed connection has no certificate any more; its requests get no response either.
      if (socket.destroyed) return NONE;
      known = readPresentedCertificate(
        socket as TLSSocket as CertifiedSocket,
        this.#cas,
        this.#clock.wallMs(),
      );
      if (this.#isRevoked(known)) known = REVOKED;
      else if (known.certificate ?? known.proxyCertificate) this.#track(socket, known);
      this.#known.set(socket, known);
    }
    return known;
  }

  /** Open connections stay authenticated only if the new CAs verify their certificates too. */
  renew(tls: Pick<TlsMaterial, "clientCa" | "proxyCa">): void {
    this.#cas = readCaBundle(tls, false);
    this.#known = new WeakMap();
  }

  #isRevoked({ certificate, proxyCertificate }: PresentedCertificate): boolean {
    const presented = certificate ?? proxyCertificate;
    return presented !== undefined && this.#revocations?.isRevoked(presented) === true;
  }

  #track(socket: Duplex, presented: PresentedCertificate): void {
    if (!this.#accepted.has(socket)) socket.once("close", () => this.#accepted.delete(socket));
    this.#accepted.set(socket, presented);
  }
}

function readCaBundle(
  { clientCa, proxyCa = "" }: Pick<TlsMaterial, "clientCa" | "proxyCa">,
  isHandshakeEnough: boolean,
): TrustedCaBundles {
  const [users, proxies] = [new CaBundle(clientCa), new CaBundle(proxyCa)];
  return { users, proxies, isHandshakeEnough };
}
