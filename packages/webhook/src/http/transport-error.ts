/** Transport errors, with the messages of Go's HTTP client. */
import { messageOf } from "@quorate/base";

/** Where it failed: before there was a connection, after, or because time was up. */
export type TransportStage = "connect" | "exchange" | "timeout";

/** A request that got no response. */
export class TransportError extends Error {
  readonly stage: TransportStage;

  constructor(stage: TransportStage, message: string, options?: ErrorOptions) {
    super(message, options);
    this.stage = stage;
  }
}

const UNTRUSTED: ReadonlySet<string> = new Set([
  ...["DEPTH_ZERO_SELF_SIGNED_CERT", "SELF_SIGNED_CERT_IN_CHAIN", "UNABLE_TO_GET_ISSUER_CERT"],
  ...["UNABLE_TO_GET_ISSUER_CERT_LOCALLY", "UNABLE_TO_VERIFY_LEAF_SIGNATURE", "CERT_SIGNATURE_FAILURE"],
]);

/** An error without a Go equivalent keeps its message. */
export function transportError(stage: TransportStage, error: unknown, address: string): TransportError {
  const { code = "" } = error as { readonly code?: string };
  return new TransportError(stage, wordsFor(code, error, address), { cause: error });
}

function wordsFor(code: string, error: unknown, address: string): string {
  const message = messageOf(error);
  const verify = "tls: failed to verify certificate: x509:";
  if (UNTRUSTED.has(code)) return `${verify} certificate signed by unknown authority`;
  if (code === "CERT_HAS_EXPIRED") return `${verify} certificate has expired or is not yet valid`;
  if (code === "CERT_NOT_YET_VALID") return `${verify} certificate has expired or is not yet valid`;
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return `${verify} ${message}`;
  // OpenSSL reads "HTTP/" as the header of a TLS record; Node reports it with one of several codes.
  if (message.includes("wrong version number")) return "http: server gave HTTP response to HTTPS client";
  if (code === "ECONNREFUSED") return `dial tcp ${address}: connect: connection refused`;
  if (code === "ETIMEDOUT") return `dial tcp ${address}: i/o timeout`;
  if (code === "EHOSTUNREACH") return `dial tcp ${address}: connect: no route to host`;
  if (code === "ENETUNREACH") return `dial tcp ${address}: connect: network is unreachable`;
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") {
    return `dial tcp: lookup ${address.replace(/:\d+$/, "")}: no such host`;
  }
  if (code === "ECONNRESET" || code === "EPIPE") return "read: connection reset by peer";
  return message;
}
