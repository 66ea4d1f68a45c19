/**
 * Changing the status of a PodCertificateRequest needs the verb `sign` on its signer. kube-apiserver checks
 * this in its registry, so no flag turns it off and the rejection is a 422.
 */

import type { Authorizer } from "@quorate/auth";
import { forbidden, goQuote, invalidObject, semanticEqual, stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { maySign } from "./signer-permission.ts";

/** Validates writes of the status subresource. */
export class PodCertificateSigning implements AdmissionPlugin {
  readonly name = "PodCertificateSigning";
  readonly #authorizer: Authorizer;

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (operation !== "UPDATE" || subresource !== "status") return false;
    return resource.group === "certificates.k8s.io" && resource.resource === "podcertificaterequests";
  }

  async validate({ object, oldObject, user, resource, name }: AdmissionRequest): Promise<void> {
    if (semanticEqual(object?.status ?? {}, oldObject?.status ?? {})) return;
    const signer = stringIn(oldObject?.spec, "signerName");
    if (await maySign(this.#authorizer, user, "sign", signer)) return;
    const detail = `User ${goQuote(user.name)} is not permitted to "sign" for signer ${goQuote(signer)}`;
    throw invalidObject(resource, name, [forbidden("spec.signerName", detail)]);
  }
}
