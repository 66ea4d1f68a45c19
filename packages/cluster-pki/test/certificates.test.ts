/** Issued certificates as others see them: OpenSSL, through Node's TLS, and lists that it has made. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { revokedSerials } from "@quorate/pki";
import test from "ava";
import { issueCa, issueCertificate } from "../src/ca.ts";
import { issueSelfSigned } from "../src/self-signed-certificate.ts";

/** Of OpenSSL, with P-384 and a key identifier that is no hash of the key. */
const FOREIGN_AUTHORITY = {
  certificate: `-----BEGIN CERTIFICATE-----
MIIBsTCCATegAwIBAgIUZmC0FZRiQjCIMw8/TeIu2GH3FQAwCgYIKoZIzj0EAwIw
JTEQMA4GA1UECgwHRXhhbXBsZTERMA8GA1UEAwwIT3RoZXIgQ0EwIBcNMjYxMjE4
MDEzODM4WhgPMjEyNjExMjQwMTM4MzhaMCUxEDAOBgNVBAoMB0V4YW1wbGUxETAP
BgNVBAMMCE90aGVyIENBMHYwEAYHKoZIzj0CAQYFK4EEACIDYgAEsrn17wmWtejo
avq3HvHTW8dSlWD2jx3fVTdoYpL2CDMhvAHg9XnpFTl+7p+WQ8t7uK7f3ovcJ5+F
EU/rBNIhgtz6984XgmwXnClpASY4sJaTbhqGmUM7/QRwHphOp4RkoyYwJDAPBgNV
HRMBAf8EBTADAQH/MBEGA1UdDgQKBAgBAgMEBQYHCDAKBggqhkjOPQQDAgNoADBl
AjEAu0RcLXwhXCEOf0albaPyzVWKjBosXUM5sLQoB+6I63yuI7OJ2bfi7w05PsIO
hfF6AjA+3H85qaYj3XS5XdKO95QQLTaeH1inJqTatr/vccXv6I4VIK0S72RBsHrU
+coYuRg=
-----END CERTIFICATE-----`,
  key: `-----BEGIN PRIVATE KEY-----
MIG2AgEAMBAGByqGSM49AgEGBSuBBAAiBIGeMIGbAgEBBDA0b5eVH3JclOwkN4oV
nzZHnuA7rgEdHrm2Z7PtiSOaGji0QgyVDxe8WIrpBQ6dAjuhZANiAASyufXvCZa1
6Ohq+rce8dNbx1KVYPaPHd9VN2hikvYIMyG8AeD1eekVOX7un5ZDy3u4rt/ei9wn
n4URT+sE0iGC3Pr3zheCbBecKWkBJjiwlpNuGoaZQzv9BHAemE6nhGQ=
-----END PRIVATE KEY-----`,
};

/** Of the same authority: without entries, and with the serial numbers 0A and F00D. */
const EMPTY_LIST = `-----BEGIN X509 CRL-----
MIHdMGYCAQEwCgYIKoZIzj0EAwIwJTEQMA4GA1UECgwHRXhhbXBsZTERMA8GA1UE
AwwIT3RoZXIgQ0EXDTI2MTIxODAxMzgzOFoYDzIxMjYxMTI0MDEzODM4WqAOMAww
CgYDVR0UBAMCAQEwCgYIKoZIzj0EAwIDZwAwZAIwc4UuRXArBj/0O5RxmQX/waKa
9tODgsuhG3JFSPZz7hMekePZRdtEysiEYsSypfFKAjBApgAr1+2U8V9jA0yj7/Ze
tQV1iON+5c4443InaF2RT7+37zInTpgatP0qlmleOIw=
-----END X509 CRL-----`;
const LIST = `-----BEGIN X509 CRL-----
MIIBDDCBkgIBATAKBggqhkjOPQQDAjAlMRAwDgYDVQQKDAdFeGFtcGxlMREwDwYD
VQQDDAhPdGhlciBDQRcNMjYxMjE4MDEzODM4WhgPMjEyNjExMjQwMTM4MzhaMCow
EgIBChcNMjYxMjE4MDAwMDAwWjAUAgMA8A0XDTI2MTIxODAwMDAwMFqgDjAMMAoG
A1UdFAQDAgECMAoGCCqGSM49BAMCA2kAMGYCMQCoAWki0uiq2aN97DVHh8Rs72iE
eHIaoas9Vv5fYdqtO/E1A2Q7GAt7pbW0kHUkvmcCMQCl+STzMlhuzaDP+2YbSzw+
9Bhbi6Ld8yOP4dsNGwBwtWG74iGAkQMfsgJupuq8wT0=
-----END X509 CRL-----`;

test("a certificate says who it is for, and its CA vouches for it", async (t) => {
  for (const authority of [await issueCa("test"), FOREIGN_AUTHORITY]) {
    const { certificate, key } = await issueCertificate(authority, {
      commonName: "jané",
      organizations: ["developers", "testers"],
      hosts: ["localhost", "127.0.0.1", "fd00::12"],
      usages: ["serverAuth", "clientAuth"],
    });
    const issuer = new X509Certificate(authority.certificate);
    const issued = new X509Certificate(certificate);
    t.true(issued.checkIssued(issuer) && issued.verify(issuer.publicKey));
    t.true(issued.checkPrivateKey(createPrivateKey(key)));
    t.deepEqual(issued.subject.split("\n"), ["O=developers", "O=testers", "CN=jané"]);
    t.truthy(issued.checkHost("localhost") && issued.checkIP("127.0.0.1") && issued.checkIP("fd00::12"));
    t.false(issued.ca);
    t.deepEqual(issued.keyUsage, ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"]);
  }
});

test("a certificate may end after 2049, where its dates have another form", async (t) => {
  const { certificate } = await issueSelfSigned(["localhost"], new Date("2061-02-03T04:05:06Z"));
  const issued = new X509Certificate(certificate);
  t.is(issued.validToDate.toISOString(), "2061-02-03T04:05:06.000Z");
  t.true(issued.ca && issued.checkIssued(issued) && issued.verify(issued.publicKey));
});

test("a list of revocations gives its serial numbers, in either form", (t) => {
  t.deepEqual(revokedSerials(Buffer.from(LIST)), ["0A", "F00D"]);
  const der = Buffer.from(LIST.replace(/-----.+-----/g, ""), "base64");
  t.deepEqual(revokedSerials(der), ["0A", "F00D"]);
  t.deepEqual(revokedSerials(Buffer.from(EMPTY_LIST)), []);
});

test("what is no list of revocations is rejected", (t) => {
  const der = Buffer.from(LIST.replace(/-----.+-----/g, ""), "base64");
  const bad = ["", "text", FOREIGN_AUTHORITY.certificate, der.subarray(0, -1), new Uint8Array([0x30, 0x80])];
  for (const bytes of bad) t.throws(() => revokedSerials(Buffer.from(bytes as string)));
});
