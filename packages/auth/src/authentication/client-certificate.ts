/**
 * Reads the client certificate of a TLS connection. OpenSSL has verified it against all CAs of the port
 * (`requestCert`, not `rejectUnauthorized`), so a bad certificate gets a 401 Status and not a broken
 * handshake. OpenSSL rejects some certificates that kube-apiserver accepts: those are verified again here, by
 * Go's rules.
 */
import type { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { isValidClientChain, nodeCertificateOf } from "@quorate/pki";
import type { ClientCertificate } from "./authenticator.ts";
import type { CaBundle } from "./ca-bundle.ts";
import { groupsOfCertificate } from "./kubelet-client.ts";

const UID_ATTRIBUTE = "1.3.6.1.4.1.57683.2";
/** Bound: signature checks that an unauthenticated client can cause. */
const CHAIN_LENGTH_MAX = 16;

/** The part of a TLS socket that is read here; a socket behind an HTTP/2 session offers it too. */
export type CertifiedSocket = Pick<TLSSocket, "authorized" | "getPeerCertificate">;

/** What `getPeerCertificate(true)` returns, with the time of the handshake if the listener records it. */
export interface PeerChain extends DetailedPeerCertificate {
  handshakeAtMs?: number;
}

/** The CAs of a port. */
export interface TrustedCaBundles {
  readonly users: CaBundle;
  readonly proxies: CaBundle;
  /** The handshake trusted exactly `users`, so what it accepted needs no second check. */
  readonly isHandshakeEnough: boolean;
}

/** The certificate that a client presented. */
export interface PresentedCertificate {
  /** Set if the client CA verifies it. */
  readonly certificate: ClientCertificate | undefined;
  /** Set if the front proxy CA verifies it. */
  readonly proxyCertificate: ClientCertificate | undefined;
  /** There is one, and no trusted CA verifies it. */
  readonly isCertificateUnknown: boolean;
  /** There is one, and it is revoked. */
  readonly isCertificateRevoked?: boolean;
  /** When the first of the CAs that verify it expires: from then on it has to be read again. */
  readonly issuersExpireAtMs?: number;
}

const NONE: PresentedCertificate = {
  certificate: undefined,
  proxyCertificate: undefined,
  isCertificateUnknown: false,
};
const UNKNOWN: PresentedCertificate = { ...NONE, isCertificateUnknown: true };

/** Reads the client's certificate, and which CA bundle verifies it. */
export function readPresentedCertificate(
  socket: CertifiedSocket,
  authorities: TrustedCaBundles,
  nowMs: number,
): PresentedCertificate {
  const shown = socket.getPeerCertificate(true) as PeerChain | undefined;
  if (shown?.subject === undefined) return NONE;
  const certificate = describe(shown);
  if (certificate === undefined) return UNKNOWN;
  const shownChain = chainOf(shown);
  if (socket.authorized && authorities.isHandshakeEnough) {
    const issuersExpireAtMs = Math.min(...shownChain.slice(1).map(({ valid_to }) => Date.parse(valid_to)));
    if (nowMs < issuersExpireAtMs) return { ...NONE, certificate, issuersExpireAtMs };
  }
  const chain = shownChain.map(({ raw }) => nodeCertificateOf(raw));
  let issuersExpireAtMs = Number.POSITIVE_INFINITY;
  // Compat: of several versions of an intermediate Node shows the first that was sent, and OpenSSL takes a
  // valid one. So one that had expired before an authorized handshake stands for its renewal.
  const verifiedAtMs = (socket.authorized && shown.handshakeAtMs) || Number.NEGATIVE_INFINITY;
  const isValid = (path: readonly X509Certificate[]): boolean => {
    const ends = path.slice(1).map(({ validTo }) => Date.parse(validTo));
    const expiresAtMs = Math.min(...ends.filter((end, at) => end > verifiedAtMs || at === ends.length - 1));
    if (nowMs >= expiresAtMs) return false;
    const der = path.map(({ raw }) => raw);
    if (!socket.authorized && !isValidClientChain(der, nowMs)) return false;
    issuersExpireAtMs = Math.min(issuersExpireAtMs, expiresAtMs);
    return true;
  };
  const isUser = authorities.users.verifies(chain, isValid);
  const isProxy = authorities.proxies.verifies(chain, isValid);
  return {
    certificate: isUser ? certificate : undefined,
    proxyCertificate: isProxy ? certificate : undefined,
    isCertificateUnknown: !isUser && !isProxy,
    issuersExpireAtMs,
  };
}

/** Undefined if its subject is ambiguous or malformed. */
function describe(shown: DetailedPeerCertificate): ClientCertificate | undefined {
  const subject = shown.subject as unknown as Record<string, string | string[]>;
  const uids = listOf(subject[UID_ATTRIBUTE]);
  if (uids.length > 1 || uids[0] === "") return undefined;
  const commonName = listOf(subject["CN"]).at(-1) ?? "";
  return {
    commonName,
    organizations: groupsOfCertificate(commonName, listOf(subject["O"]), shown.issuer?.CN),
    uid: uids[0] ?? "",
    sha256: shown.fingerprint256.replaceAll(":", "").toLowerCase(),
    serial: shown.serialNumber,
    notBeforeMs: Date.parse(shown.valid_from),
    notAfterMs: Date.parse(shown.valid_to),
  };
}

/** The certificate and its issuers, as far as the client sent them or the port trusts them. */
function chainOf(shown: DetailedPeerCertificate): DetailedPeerCertificate[] {
  const seen = new Set<DetailedPeerCertificate>();
  // The last is its own issuer.
  for (let one: DetailedPeerCertificate | undefined = shown; one?.raw && !seen.has(one); ) {
    seen.add(one);
    one = one.issuerCertificate;
  }
  return [...seen].slice(0, CHAIN_LENGTH_MAX);
}

function listOf(value: string | string[] | undefined): string[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? [...value] : [value];
}
