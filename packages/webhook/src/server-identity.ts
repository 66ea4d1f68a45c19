/** Checks a server's name as Go does: against the subject alternative names, never the common name. */
import { isIP, SocketAddress } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";

/** Bound: the names that an error lists. */
const NAMES_SHOWN_MAX = 100;

/**
 * For the TLS option `checkServerIdentity`. Node's own falls back to the common name. The error has Go's
 * message, which users search for.
 */
export function checkSubjectAltNames(host: string, certificate: PeerCertificate): Error | undefined {
  const withoutSubject = { ...certificate, subject: {} as PeerCertificate["subject"] };
  if (checkServerIdentity(host, withoutSubject) === undefined) return undefined;
  return Object.assign(new Error(mismatch(host, certificate)), { code: "ERR_TLS_CERT_ALTNAME_INVALID" });
}

function mismatch(host: string, { subject, subjectaltname = "" }: PeerCertificate): string {
  if (subjectaltname === "" && subject?.CN === host) {
    return "certificate relies on legacy Common Name field, use SANs instead";
  }
  const isAddress = isIP(host) !== 0;
  const type = isAddress ? "IP Address:" : "DNS:";
  const names = subjectaltname
    .split(", ")
    .flatMap((one) => (one.startsWith(type) ? shortForm(one.slice(type.length)) : []));
  if (names.length >= NAMES_SHOWN_MAX) {
    const what = isAddress ? "IP SANs" : "names";
    return `certificate is valid for ${names.length} ${what}, but none matched ${host}`;
  }
  if (names.length > 0) return `certificate is valid for ${names.join(", ")}, not ${host}`;
  return isAddress
    ? `cannot validate certificate for ${host} because it doesn't contain any IP SANs`
    : `certificate is not valid for any names, but wanted to match ${host}`;
}

/** OpenSSL writes every group of an IPv6 address, in upper case. */
function shortForm(name: string): string {
  return isIP(name) === 6 ? new SocketAddress({ address: name, family: "ipv6" }).address : name;
}
