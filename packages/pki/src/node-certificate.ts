/** The way from DER to the `X509Certificate` of `node:crypto`. */
import { X509Certificate } from "node:crypto";
import { encodePem } from "./pem.ts";

/**
 * The certificate that `der` encodes; throws an Error if there is none.
 *
 * Safety: never pass DER to `new X509Certificate`. It looks for PEM first, so it returns another certificate
 * if a name or an extension of this one holds that certificate's PEM.
 */
export function nodeCertificateOf(der: Buffer): X509Certificate {
  return new X509Certificate(encodePem("CERTIFICATE", der));
}
