import test from "ava";
import { validateCertificateRequest } from "../src/validation/access-rules.ts";

const BLOCK = "-----BEGIN CERTIFICATE REQUEST-----\nMAA=\n-----END CERTIFICATE REQUEST-----\n";

function wrongFields(text: string): string[] {
  const spec = { request: btoa(text), signerName: "example.com/a", usages: ["client auth"] };
  const request = {
    kind: "CertificateSigningRequest",
    apiVersion: "certificates.k8s.io/v1",
    metadata: {},
    spec,
  };
  return validateCertificateRequest(request).map(({ field }) => field);
}

test("a request may have words around it, as `openssl req -text` writes, and no second one", (t) => {
  t.deepEqual(wrongFields(`Subject: CN=jane\n${BLOCK}# the end\n`.replaceAll("\n", "\r\n")), []);
  for (const text of ["", `# ${BLOCK}`, BLOCK + BLOCK]) t.deepEqual(wrongFields(text), ["spec.request"]);
});
