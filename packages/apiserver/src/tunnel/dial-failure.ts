/** Errors for an unreachable kubelet, with kube-apiserver's messages, which clients and users search for. */
import { lookupTable, messageOf } from "@quorate/base";
import { type StatusError, unclassified } from "@quorate/object";

const CAUSES: Readonly<Record<string, string>> = lookupTable({
  ECONNREFUSED: "connect: connection refused",
  ECONNRESET: "read: connection reset by peer",
  EHOSTUNREACH: "connect: no route to host",
  ENETUNREACH: "connect: network is unreachable",
  ENOTFOUND: "no such host",
  ETIMEDOUT: "i/o timeout",
});
const UNTRUSTED = "tls: failed to verify certificate: x509: ";
const CERTIFICATE_CAUSES: Readonly<Record<string, string>> = lookupTable({
  CERT_HAS_EXPIRED: "certificate has expired or is not yet valid",
  DEPTH_ZERO_SELF_SIGNED_CERT: "certificate signed by unknown authority",
  SELF_SIGNED_CERT_IN_CHAIN: "certificate signed by unknown authority",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "certificate signed by unknown authority",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "certificate signed by unknown authority",
});

/** `where` is host and port. */
export function dialFailureText(error: unknown, where: string): string {
  const { code = "", errors } = error as { readonly code?: string; readonly errors?: readonly unknown[] };
  // Several addresses of one name were tried.
  if (errors !== undefined && errors.length > 0) return dialFailureText(errors.at(-1), where);
  const untrusted = code === "ERR_TLS_CERT_ALTNAME_INVALID" ? messageOf(error) : CERTIFICATE_CAUSES[code];
  if (untrusted !== undefined) return UNTRUSTED + untrusted;
  return `dial tcp ${where}: ${CAUSES[code] ?? messageOf(error)}`;
}

/** The 500 of a connection that could not be made. */
export function dialFailure(error: unknown, where: string): StatusError {
  return unclassified(`error dialing backend: ${dialFailureText(error, where)}`);
}
