/** CSRs with what must be read in them. `npm run compare` gives the same to Go. */
import { generateKeyPairSync } from "node:crypto";
import { parsePemCertificateRequest, verifySignature } from "../../src/index.ts";
import {
  cn,
  ecKeys,
  extension,
  KEYS,
  name,
  o,
  oid,
  request,
  requestInfo,
  requesting,
  requestPem,
  sequence,
  signed,
  tlv,
  withBadSignature,
} from "./requests.ts";

/** The common name and the organizations of a well-signed CSR, or "refused". */
export function readRequest(pem: string): string {
  try {
    const parsed = parsePemCertificateRequest(Buffer.from(pem, "latin1"));
    verifySignature(parsed, parsed.publicKey);
    return [parsed.subject.commonName, ...parsed.subject.organizations].join("|");
  } catch {
    return "refused";
  }
}

const REFUSED = "refused";
const JANE = name(o("dev"), cn("jane"));
const [harmless, masters] = [request(JANE), request(name(o("system:masters"), cn("jane")))];
const [HARMLESS, MASTERS] = [requestPem(harmless), requestPem(masters)];
const rsa = generateKeyPairSync("rsa", { modulusLength: 1024 });
const bmp = (text: string) => tlv(0x1e, Buffer.from(text, "utf16le").swap16());
const named = (...rdns: (Buffer | Buffer[])[]) => requestPem(request(name(...rdns)));
const asking = (...attributes: Buffer[]) =>
  requestPem(signed(requestInfo(JANE, KEYS, attributes), KEYS.privateKey));
const san = (...names: Buffer[]) => extension("551d11", sequence(...names));

/** Title, PEM, and what `readRequest` returns. */
export const REQUEST_CASES: readonly (readonly [string, string, string])[] = [
  ["plain", HARMLESS, "jane|dev"],
  ["text around, CRLF", `Subject: x\n${HARMLESS}# end\n`.replaceAll("\n", "\r\n"), "jane|dev"],
  ["no final newline", HARMLESS.trimEnd(), "jane|dev"],
  [
    "another request as a header",
    requestPem(masters, `${harmless.toString("base64")}: x\n\n`),
    "jane|system:masters",
  ],
  ["a header without a blank line", requestPem(masters, "a: b\n"), "jane|system:masters"],
  ["two blocks", MASTERS + HARMLESS, "jane|system:masters"],
  ["a malformed block first", HARMLESS.replace("\n", "\n!") + MASTERS, REFUSED],
  ["a BEGIN marker in a header", requestPem(masters, "a: -----BEGIN x\n") + HARMLESS, REFUSED],
  ["an indented block first", ` ${HARMLESS}${MASTERS}`, REFUSED],
  ["another type first", HARMLESS.replaceAll(" REQUEST", "") + HARMLESS, REFUSED],
  ["NEW CERTIFICATE REQUEST", HARMLESS.replaceAll("CERTIFICATE", "NEW CERTIFICATE"), REFUSED],
  ["data after the padding", HARMLESS.replace("\n-----END", "====AAAA\n-----END"), REFUSED],
  ["repeated CN and O", named(cn("a"), o("x"), cn("b"), o("y")), "b|x|y"],
  ["a multi-valued RDN", named([cn("b"), o("x"), cn("a"), o("y")]), "a|x|y"],
  ["an empty subject", named(), ""],
  ["PrintableString, IA5String", named(cn(tlv(0x13, "a*&")), o(tlv(0x16, "x@y"))), "a*&|x@y"],
  ["TeletexString", named(cn(tlv(0x14, [0xe9]))), "\u00e9"],
  ["BMPString with a terminator", named(o(bmp("system:masters\0"))), "|system:masters"],
  ["a BOM stays", named(cn("\ufeffa")), "\ufeffa"],
  ["invalid PrintableString", named(cn(tlv(0x13, "a_b"))), REFUSED],
  ["invalid UTF-8", named(cn(tlv(0x0c, [0xc1, 0xb3]))), REFUSED],
  ["a last CN that Go skips", named(cn("a"), cn(tlv(0x1a, "b"))), REFUSED],
  ["UniversalString", named(o(tlv(0x1c, [0, 0, 0, 0x61]))), REFUSED],
  ["a constructed string", named(o(tlv(0x2c, tlv(0x0c, "a")))), REFUSED],
  ["a padded OID", named(sequence(oid("5504800a"), tlv(0x0c, "a"))), REFUSED],
  ["a long length", named(o(Buffer.from([0x0c, 0x81, 1, 0x61]))), REFUSED],
  ["an indefinite length", requestPem(request(Buffer.from([0x30, 0x80, 0, 0]))), REFUSED],
  ["trailing data", requestPem(Buffer.concat([harmless, masters])), REFUSED],
  ["no DER", requestPem(Buffer.from("nothing of the kind")), REFUSED],
  ["alternative names", asking(requesting(san(tlv(0x82, "a.b"), tlv(0x86, "spiffe://a/b")))), "jane|dev"],
  [
    "a challenge password",
    asking(sequence(oid("2a864886f70d010907"), tlv(0x31, tlv(0x0c, "p")))),
    "jane|dev",
  ],
  ["an address of three bytes", asking(requesting(san(tlv(0x87, [1, 2, 3])))), REFUSED],
  ["an extension twice", asking(requesting(san()), requesting(san())), REFUSED],
  ["a wrong signature", requestPem(withBadSignature(harmless)), REFUSED],
  ["another key's signature", requestPem(signed(requestInfo(JANE), ecKeys().privateKey)), REFUSED],
  ["P-384", requestPem(request(JANE, ecKeys("P-384"))), "jane|dev"],
  ["secp256k1", requestPem(request(JANE, ecKeys("secp256k1"))), REFUSED],
  ["Ed25519", requestPem(request(JANE, generateKeyPairSync("ed25519"))), "jane|dev"],
  ["RSA", requestPem(request(JANE, rsa)), "jane|dev"],
  ["RSA, wrongly signed", requestPem(withBadSignature(request(JANE, rsa))), REFUSED],
  ["RSA with SHA-1", requestPem(request(JANE, rsa, { hash: "sha1" })), "jane|dev"],
  ["RSA with MD5", requestPem(request(JANE, rsa, { hash: "md5" })), REFUSED],
  ["RSA of 512 bits", requestPem(request(JANE, generateKeyPairSync("rsa", { modulusLength: 512 }))), REFUSED],
  ["PSS", requestPem(request(JANE, rsa, { pssSaltBytes: 32 })), "jane|dev"],
  ["PSS with another salt length", requestPem(request(JANE, rsa, { pssSaltBytes: 20 })), REFUSED],
];
