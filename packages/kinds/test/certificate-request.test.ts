import { cn, name, request, requestPem, withBadSignature } from "@quorate/pki/testing";
import test from "ava";
import { validateCertificateRequest } from "../src/certificates/validation/signing-request.ts";

const DER = request(name(cn("jane")));
const BLOCK = requestPem(DER);

function wrongFields(text: string): string[] {
  const spec = { request: btoa(text), signerName: "example.com/a", usages: ["client auth"] };
  const object = {
    kind: "CertificateSigningRequest",
    apiVersion: "certificates.k8s.io/v1",
    metadata: {},
    spec,
    status: {},
  };
  return validateCertificateRequest(object).map(({ field }) => field);
}

test("a request may have words around it, and must be signed by its key", (t) => {
  t.deepEqual(wrongFields(`Subject: CN=jane\n${BLOCK}# the end\n`.replaceAll("\n", "\r\n")), []);
  for (const text of ["", `# ${BLOCK}`, requestPem(withBadSignature(DER)), requestPem(Buffer.from("abc"))]) {
    t.deepEqual(wrongFields(text), ["spec.request"]);
  }
});
