/** DenyServiceExternalIPs: nobody takes addresses for a service that it did not have before. */
import { stringsIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { refuse } from "../../refusal.ts";
import { isObjectOf } from "../../target.ts";

/** Looks at `externalIPs`. */
export class DenyServiceExternalIPs implements AdmissionPlugin {
  readonly name = "DenyServiceExternalIPs";

  concerns(target: AdmissionTarget): boolean {
    const isWrite = target.operation === "CREATE" || target.operation === "UPDATE";
    return isWrite && isObjectOf(target, "", "services");
  }

  validate(request: AdmissionRequest): void {
    const before = new Set(stringsIn(request.oldObject?.spec, "externalIPs"));
    if (stringsIn(request.object!.spec, "externalIPs").every((address) => before.has(address))) return;
    throw refuse(request, "Use of external IPs is denied by admission control");
  }
}
