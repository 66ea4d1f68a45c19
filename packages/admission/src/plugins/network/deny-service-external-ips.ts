/** DenyServiceExternalIPs: rejects new `externalIPs` on Services. */
import { stringsIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

/** Checks `externalIPs`. */
export class DenyServiceExternalIPs implements AdmissionPlugin {
  readonly name = "DenyServiceExternalIPs";

  concerns(target: AdmissionTarget): boolean {
    const isWrite = target.operation === "CREATE" || target.operation === "UPDATE";
    return isWrite && isObjectOf(target, "", "services");
  }

  validate(request: AdmissionRequest): void {
    const before = new Set(stringsIn(request.oldObject?.spec, "externalIPs"));
    if (stringsIn(request.object!.spec, "externalIPs").every((address) => before.has(address))) return;
    throw deny(request, "Use of external IPs is denied by admission control");
  }
}
