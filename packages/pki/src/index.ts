/** Reads PEM, certificates, CSRs and CRLs. `@quorate/pki/sign` issues certificates. */
export { isCaEntry } from "./bundle-entry.ts";
export { type Certificate, maybeParseCertificate } from "./certificate.ts";
export {
  type CertificateRequest,
  parseCertificateRequest,
  parsePemCertificateRequest,
} from "./certificate-request.ts";
export { isValidClientChain } from "./client-chain.ts";
export { nodeCertificateOf } from "./node-certificate.ts";
export { decodePem, decodePemFile, encodePem, type PemBlock } from "./pem.ts";
export { type PublicKey, parsePublicKey } from "./public-key.ts";
export { revokedSerials } from "./revocation-list.ts";
export { provesPossession, verifySignature } from "./signature.ts";
