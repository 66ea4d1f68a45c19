/**
 * Only administrators may write the records of issued and revoked certificates. Permission to write
 * ConfigMaps is not enough: it would let a user lock out everybody else, or lift a revocation.
 */
import type { Authorizer } from "@quorate/auth";
import { CERTIFICATE_RECORDS, readCertificateRecords } from "@quorate/auth/certificate-records";
import { messageOf } from "@quorate/base";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

const EVERYTHING = { isResource: true, verb: "*", group: "*", version: "*", resource: "*" };
const CLUSTER_WIDE = { subresource: "", namespace: "", name: "", path: "" };

/** Validates writes of the two ConfigMaps; no flag turns it off. */
export class CertificateRecordProtection implements AdmissionPlugin {
  readonly name = "CertificateRecordProtection";
  readonly #authorizer: Authorizer;

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer;
  }

  concerns(target: AdmissionTarget): boolean {
    return isObjectOf(target, "", "configmaps");
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    if (request.namespace !== CERTIFICATE_RECORDS.namespace) return;
    const name = (request.object ?? request.oldObject)?.metadata.name ?? request.name;
    const isRecord = name === CERTIFICATE_RECORDS.revoked || name === CERTIFICATE_RECORDS.issued;
    return isRecord ? this.#check(request) : undefined;
  }

  async #check(request: AdmissionRequest): Promise<void> {
    const { decision } = await this.#authorizer.authorize(request.user, { ...EVERYTHING, ...CLUSTER_WIDE });
    if (decision !== "allow") {
      throw deny(request, "only a cluster administrator (all verbs on all resources) may change it");
    }
    try {
      readCertificateRecords(request.object);
    } catch (error) {
      throw deny(request, `${messageOf(error)}: change it with "quorate user"`);
    }
  }
}
