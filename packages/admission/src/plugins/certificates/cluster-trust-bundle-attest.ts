/** ClusterTrustBundleAttest: publishing a bundle for a signer needs the verb `attest` on that signer. */

import type { Authorizer } from "@quorate/auth";
import { stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { changesOnlyCollection } from "../../rbac/role-escalation.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";
import { maySign } from "./signer-permission.ts";

/** Checks bundles that name a signer. */
export class ClusterTrustBundleAttest implements AdmissionPlugin {
  readonly name = "ClusterTrustBundleAttest";
  readonly #authorizer: Authorizer;

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer;
  }

  concerns(target: AdmissionTarget): boolean {
    const isWrite = target.operation === "CREATE" || target.operation === "UPDATE";
    return isWrite && isObjectOf(target, "certificates.k8s.io", "clustertrustbundles");
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const { object, oldObject } = request;
    const signer = stringIn(object!.spec, "signerName");
    if (signer === "" || (oldObject && changesOnlyCollection(object!, oldObject))) return;
    if (await maySign(this.#authorizer, request.user, "attest", signer)) return;
    throw deny(request, `user not permitted to attest for signerName "${signer}"`);
  }
}
