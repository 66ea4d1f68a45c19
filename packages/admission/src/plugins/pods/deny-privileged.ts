/** `--allow-privileged=false`: no privileged or HostProcess container in a pod, nor in a template of pods. */
import { forbidden, invalidObject, isTrueIn, type JsonObject, objectIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { containersOf } from "./pod-containers.ts";
import { POD_TEMPLATES } from "./pod-templates.ts";

function pathToPod({ resource: { group, resource } }: AdmissionTarget): readonly string[] | undefined {
  return group === "" && resource === "pods" ? [] : POD_TEMPLATES[`${group}/${resource}`];
}

/** Rejects with the 422 of kube-apiserver, where this is a part of validation. */
export class DenyPrivileged implements AdmissionPlugin {
  readonly name = "DenyPrivileged";

  concerns(target: AdmissionTarget): boolean {
    const { operation, subresource } = target;
    if (operation !== "CREATE" && operation !== "UPDATE") return false;
    return (subresource === "" || subresource === "ephemeralcontainers") && pathToPod(target) !== undefined;
  }

  validate(request: AdmissionRequest): void {
    const path = pathToPod(request)!;
    const pod = path.reduce<JsonObject>(objectIn, request.object as unknown as JsonObject);
    const spec = objectIn(pod, "spec");
    const errors = containersOf(spec)
      .filter(({ container }) => isTrueIn(container.securityContext, "privileged"))
      .map(({ field }) => [...path, field, "securityContext.privileged"].join("."))
      .map((field) => forbidden(field, "disallowed by cluster policy"));
    const hostProcessOf = (owner: JsonObject) =>
      objectIn(owner.securityContext, "windowsOptions").hostProcess;
    if (containersOf(spec).some(({ container }) => hostProcessOf(container) ?? hostProcessOf(spec))) {
      errors.push(
        forbidden([...path, "spec"].join("."), "hostProcess containers are disallowed by cluster policy"),
      );
    }
    if (errors.length > 0) throw invalidObject(request.resource, request.object!.metadata.name ?? "", errors);
  }
}
