import { generateKeyPairSync } from "node:crypto";
import test from "ava";
import { DerValue } from "../src/der-value.ts";
import { decodePem, isCaEntry, nodeCertificateOf, revokedSerials } from "../src/index.ts";
import { encodePem } from "../src/pem.ts";
import { issuerOf, signCertificate } from "../src/sign-certificate.ts";
import {
  certificate,
  cn,
  ecKeys,
  extension,
  IS_CA,
  KEYS,
  name,
  oid,
  sequence,
  signed,
  tlv,
} from "./support/requests.ts";

const CA = certificate(name(cn("ca")), { extensions: [IS_CA] });

test("an entry of a bundle is one whole certificate, whatever the bundle's size", (t) => {
  for (const bundleBytes of [1_000, 1_000_000]) {
    t.true(isCaEntry(CA.der, bundleBytes));
    t.false(isCaEntry(certificate(name(cn("leaf"))).der, bundleBytes));
    for (const der of [Buffer.concat([CA.der, CA.der]), CA.der.subarray(0, -1), Buffer.from(`\n${CA.pem}`)]) {
      t.throws(() => isCaEntry(der, bundleBytes), { message: "x509: malformed certificate" });
    }
  }
  t.throws(() => isCaEntry(certificate(name(), { extensions: [IS_CA, IS_CA] }).der, 1_000), {
    message: /duplicate/,
  });
});

test("a time may be in any year, also Go's zero time, but must exist", (t) => {
  const read = (tag: number, text: string) => new Date(DerValue.decode(tlv(tag, text)).timeMs()).toJSON();
  t.is(read(0x18, "00010101000000Z"), "0001-01-01T00:00:00.000Z");
  t.is(read(0x17, "491231235959Z"), "2049-12-31T23:59:59.000Z");
  t.is(read(0x17, "500101000000Z"), "1950-01-01T00:00:00.000Z");
  for (const text of ["20251301000000Z", "20250230000000Z", "20250101240000Z", "20250101000000.5Z"])
    t.throws(() => read(0x18, text));
});

test("a certificate that holds another one's PEM is not taken for that one", (t) => {
  const { der } = certificate(name(cn("outer")), {
    extensions: [extension("2a0304", Buffer.from(`\n${CA.pem}`))],
  });
  t.is(nodeCertificateOf(der).subject, "CN=outer");
});

test("what is issued verifies under a CA of any key type and name encoding, also after 2049", (t) => {
  const subject = name(cn(tlv(0x1e, [0, 0xe9])), cn(tlv(0x14, [0xe9])), cn(tlv(0x13, "ca")));
  const notAfter = new Date("2051-01-01T00:00:00.5Z");
  const template = {
    commonName: "j\u00fcrgen\u{1f511}",
    hosts: ["a.b", "::1"],
    isCa: false,
    notBefore: new Date(0),
    notAfter,
  };
  for (const keys of [
    ecKeys("P-384"),
    generateKeyPairSync("ed25519"),
    generateKeyPairSync("rsa", { modulusLength: 1024 }),
  ]) {
    const ca = certificate(subject, { keys, extensions: [IS_CA] });
    const [block] = decodePem(
      signCertificate(
        { ...template, publicKey: KEYS.publicKey },
        { key: ca.privateKey, issuer: issuerOf(ca.pem) },
      ),
    );
    const issued = nodeCertificateOf(block!.bytes);
    t.true(issued.verify(ca.publicKey) && block!.bytes.includes(subject));
    t.like(issued, { subject: `CN=${template.commonName}`, validTo: "Jan  1 00:00:00 2051 GMT" });
    t.is(issued.checkIP("::1"), "::1");
    t.false(isCaEntry(block!.bytes, 0));
  }
});

test("every CRL of a file counts, and a malformed one is an error", (t) => {
  const time = tlv(0x17, "300101000000Z");
  const list = (serial: number) => {
    const entries = sequence(sequence(tlv(0x02, [serial]), time));
    const contents = sequence(sequence(oid("2a8648ce3d040302")), CA.subject, time, entries);
    return encodePem("X509 CRL", signed(contents, CA.privateKey));
  };
  t.deepEqual(revokedSerials(Buffer.from(`\ufeff${list(1)}${list(0x2a)}`.replaceAll("\n", "\r\n"))), [
    "01",
    "2A",
  ]);
  t.throws(() => revokedSerials(Buffer.from(list(1) + list(2).replace("\n", "\n!"))), {
    message: /malformed/,
  });
});
