/** Reads PEM, certificates, CSRs and CRLs. `@quorate/pki/sign` issues certificates. */
export { type Certificate, maybeParseCertificate, parseCertificate } from "./certificate.ts";
export { parseCertificateRequest, parsePemCertificateRequest } from "./certificate-request.ts";
export { isValidClientChain } from "./client-chain.ts";
export { nodeCertificateOf } from "./node-certificate.ts";
export { decodePem, type PemBlock } from "./pem.ts";
export { type PublicKey, parsePublicKey } from "./public-key.ts";
export { revokedSerials } from "./revocation-list.ts";
export { verifySignature } from "./signature.ts";
