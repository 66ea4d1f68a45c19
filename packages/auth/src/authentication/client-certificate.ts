/**
 * Reads the client certificate of a TLS connection. OpenSSL has verified it against all CAs of the port
 * (`requestCert`, not `rejectUnauthorized`), so a bad certificate gets a 401 Status and not a broken
 * handshake. OpenSSL refuses some certificates that kube-apiserver accepts: those are verified again here, by
 * Go's rules.
 */
import type { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { isValidClientChain, nodeCertificateOf } from "@quorate/pki";
import type { ClientCertificate } from "./authenticator.ts";
import type { CertificateAuthorities } from "./certificate-authorities.ts";
import { groupsOfCertificate } from "./kubelet-client.ts";

const UID_ATTRIBUTE = "1.3.6.1.4.1.57683.2";
/** Bound: signatures that a stranger can have verified. */
const CHAIN_LENGTH_MAX = 16;

/** The part of a TLS socket that is read here; a socket behind an HTTP/2 session offers it too. */
export type CertifiedSocket = Pick<TLSSocket, "authorized" | "getPeerCertificate">;

/** The CAs of a port. */
export interface TrustedAuthorities {
  readonly users: CertificateAuthorities;
  readonly proxies: CertificateAuthorities;
  /** The handshake trusted exactly `users`, so what it accepted needs no second look. */
  readonly isHandshakeEnough: boolean;
}

/** What a connection's client has shown. */
export interface ShownCertificate {
  /** Where an authority of users vouches for it. */
  readonly certificate: ClientCertificate | undefined;
  /** Where an authority of front proxies does. */
  readonly proxyCertificate: ClientCertificate | undefined;
  /** There is one, and nobody vouches for it. */
  readonly isCertificateUnknown: boolean;
}

const NONE: ShownCertificate = {
  certificate: undefined,
  proxyCertificate: undefined,
  isCertificateUnknown: false,
};
const UNKNOWN: ShownCertificate = { ...NONE, isCertificateUnknown: true };

/** Whose CA has signed the client's certificate, and what it says. */
export function readShownCertificate(
  socket: CertifiedSocket,
  authorities: TrustedAuthorities,
): ShownCertificate {
  const isSettled = socket.authorized && authorities.isHandshakeEnough;
  const shown = socket.getPeerCertificate(!isSettled) as DetailedPeerCertificate | undefined;
  if (shown?.subject === undefined) return NONE;
  const certificate = describe(shown);
  if (certificate === undefined) return UNKNOWN;
  if (isSettled) return { ...NONE, certificate };
  const chain = chainOf(shown);
  const isValid = (path: readonly Buffer[]) => socket.authorized || isValidClientChain(path, Date.now());
  const isUser = authorities.users.verifies(chain, isValid);
  const isProxy = authorities.proxies.verifies(chain, isValid);
  return {
    certificate: isUser ? certificate : undefined,
    proxyCertificate: isProxy ? certificate : undefined,
    isCertificateUnknown: !isUser && !isProxy,
  };
}

/** Undefined where it names its subject in a way that nobody can rely on. */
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
    notBeforeMs: Date.parse(shown.valid_from),
    notAfterMs: Date.parse(shown.valid_to),
  };
}

/** The certificate and those behind it, as far as the client sent them or the port knows them. */
function chainOf(shown: DetailedPeerCertificate): X509Certificate[] {
  const seen = new Set<DetailedPeerCertificate>();
  // The last is its own issuer.
  for (let one: DetailedPeerCertificate | undefined = shown; one?.raw && !seen.has(one); ) {
    seen.add(one);
    one = one.issuerCertificate;
  }
  return [...seen].slice(0, CHAIN_LENGTH_MAX).map(({ raw }) => nodeCertificateOf(raw));
}

function listOf(value: string | string[] | undefined): string[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? [...value] : [value];
}
