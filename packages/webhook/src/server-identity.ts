/** Checks a server's name as Go does: against the subject alternative names, never the common name. */
import { checkServerIdentity, type PeerCertificate } from "node:tls";

/** For the TLS option `checkServerIdentity`. Node's own falls back to the common name. */
export function checkSubjectAltNames(host: string, certificate: PeerCertificate): Error | undefined {
  if (!certificate.subjectaltname && certificate.subject?.CN === host) {
    const error = new Error("certificate relies on legacy Common Name field, use SANs instead");
    return Object.assign(error, { code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  }
  return checkServerIdentity(host, { ...certificate, subject: {} as PeerCertificate["subject"] });
}
