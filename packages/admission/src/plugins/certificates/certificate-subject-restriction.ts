/** CertificateSubjectRestriction: rejects CSRs for client certificates in the group system:masters. */

import { SUPERUSER_GROUP } from "@quorate/auth";
import { messageOf } from "@quorate/base";
import { stringIn } from "@quorate/object";
import { parsePemCertificateRequest } from "@quorate/pki";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";

/** Validates new certificate requests. */
export class CertificateSubjectRestriction implements AdmissionPlugin {
  readonly name = "CertificateSubjectRestriction";

  concerns(target: AdmissionTarget): boolean {
    const isRequest = isObjectOf(target, "certificates.k8s.io", "certificatesigningrequests");
    return isRequest && target.operation === "CREATE";
  }

  validate(request: AdmissionRequest): void {
    const { spec } = request.object!;
    if (stringIn(spec, "signerName") !== CLIENT_SIGNER) return;
    let organizations: readonly string[];
    try {
      const pem = Buffer.from(stringIn(spec, "request"), "base64");
      organizations = parsePemCertificateRequest(pem).subject.organizations;
    } catch (error) {
      throw deny(request, `failed to parse CSR: ${messageOf(error)}`);
    }
    if (!organizations.includes(SUPERUSER_GROUP)) return;
    throw deny(request, `use of ${CLIENT_SIGNER} signer with ${SUPERUSER_GROUP} group is not allowed`);
  }
}
