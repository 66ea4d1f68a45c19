import type { KubernetesObject } from "@quorate/object";
import { cn, name, o, request, requestPem } from "@quorate/pki/testing";
import type { ResourceTable } from "@quorate/schema";
import { CertificateSigning } from "../src/plugins/certificates/certificate-signing.ts";
import { allowing } from "./support/admission-fixture.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

/** Requests whose subjects differ in the organization. */
const MASTERS = csr("system:masters");
const DEVELOPERS = csr("developers");

function csr(organization: string, header = ""): string {
  return btoa(requestPem(request(name(o(organization), cn("x"))), header));
}

function requestFor(pem: string, signerName = "kubernetes.io/kube-apiserver-client"): KubernetesObject {
  return {
    kind: "CertificateSigningRequest",
    apiVersion: "certificates.k8s.io/v1",
    metadata: { name: "r" },
    spec: { request: pem, signerName, usages: ["client auth"] },
  };
}

test(
  "nobody asks for a client certificate of system:masters",
  withFixture(async (t, fixture) => {
    await t.notThrowsAsync(() => fixture.admit(requestFor(DEVELOPERS)));
    await t.notThrowsAsync(() => fixture.admit(requestFor(MASTERS, "example.com/own")));
    const refusal = await rejectionOf(t, () => fixture.admit(requestFor(MASTERS)));
    t.is(refusal.code, 403);
    const why = "use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed";
    t.true(refusal.message.endsWith(why));
    const hidden = csr("system:masters", `${request(name(o("developers"))).toString("base64")}: x\n\n`);
    t.true((await rejectionOf(t, () => fixture.admit(requestFor(hidden)))).message.endsWith(why));
    const broken = requestFor(Buffer.from("nonsense").toString("base64"));
    t.true((await rejectionOf(t, () => fixture.admit(broken))).message.includes("failed to parse CSR"));
  }),
);

const approving = { operation: "UPDATE", subresource: "approval" } as const;

test(
  "who approves must be allowed to, for the signer or its domain",
  withFixture(
    async (t, fixture) => {
      const inDomain = requestFor(DEVELOPERS, "example.com/any");
      await t.notThrowsAsync(() => fixture.admit(inDomain, { ...approving, oldObject: inDomain }));
      const other = requestFor(DEVELOPERS);
      const refusal = await rejectionOf(t, () => fixture.admit(other, { ...approving, oldObject: other }));
      const why =
        'user not permitted to approve requests with signerName "kubernetes.io/kube-apiserver-client"';
      t.true(refusal.message.endsWith(why));
    },
    { authorizer: allowing("approve signers example.com/*") },
  ),
);

test(
  "who signs must be allowed to; a status that issues nothing needs no such word",
  withFixture(
    async (t, fixture) => {
      const old = requestFor(DEVELOPERS);
      const status = { operation: "UPDATE", subresource: "status", oldObject: old } as const;
      await t.notThrowsAsync(() => fixture.admit(old, status));
      const signed = { ...old, status: { certificate: "Yw==" } };
      const refusal = await rejectionOf(t, () => fixture.admit(signed, status));
      t.true(refusal.message.includes("user not permitted to sign requests"));
    },
    { authorizer: allowing() },
  ),
);

test("a custom resource of the same name has no signer", (t) => {
  const resource = { group: "example.com", resource: "certificatesigningrequests" } as ResourceTable;
  t.false(
    new CertificateSigning(allowing()).concerns({ operation: "UPDATE", subresource: "status", resource }),
  );
});

test(
  "the status of a PodCertificateRequest is for those who may sign for its signer",
  withFixture(
    async (t, fixture) => {
      const write = (signerName: string, status: KubernetesObject["status"]) => {
        const kind = { kind: "PodCertificateRequest", apiVersion: "certificates.k8s.io/v1" };
        const oldObject = { ...kind, metadata: { name: "r", namespace: "default" }, spec: { signerName } };
        return fixture.admit(
          { ...oldObject, status },
          { operation: "UPDATE", subresource: "status", oldObject },
        );
      };
      const denied = { conditions: [{ type: "Denied", status: "True" }] };
      await t.notThrowsAsync(() => write("example.com/a", denied));
      await t.notThrowsAsync(() => write("example.org/a", {}));
      const refusal = await rejectionOf(t, () => write("example.org/a", denied));
      t.is(refusal.code, 422);
      t.regex(refusal.message, /spec.signerName: Forbidden: User .* is not permitted to "sign" for signer/);
    },
    { authorizer: allowing("sign signers example.com/*") },
  ),
);
