/**
 * CertificateSigning: issuing the certificate of a CSR, or failing it, needs the verb `sign` on its signer.
 */

import type { Authorizer } from "@quorate/auth";
import { fieldOf, jsonEqual, stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { maySign } from "./signer-permission.ts";

/** Validates writes of the status subresource. */
export class CertificateSigning implements AdmissionPlugin {
  readonly name = "CertificateSigning";
  readonly #authorizer: Authorizer;

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (operation !== "UPDATE" || subresource !== "status") return false;
    return resource.group === "certificates.k8s.io" && resource.resource === "certificatesigningrequests";
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const { object, oldObject } = request;
    const isSame = ["certificate", "conditions"].every((key) =>
      jsonEqual(fieldOf(object?.status, key) ?? null, fieldOf(oldObject?.status, key) ?? null),
    );
    if (isSame) return;
    const signer = stringIn(oldObject?.spec, "signerName");
    if (await maySign(this.#authorizer, request.user, "sign", signer)) return;
    throw deny(request, `user not permitted to sign requests with signerName "${signer}"`);
  }
}
