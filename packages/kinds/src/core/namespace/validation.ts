/** Validation of Namespaces. */
import {
  checkQualifiedName,
  type FieldError,
  type KubernetesObject,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { Findings } from "@quorate/schema";

/** Finalizers of a namespace's spec: a domain of their own, or the one of Kubernetes. */
function validateSpecFinalizers(object: KubernetesObject, withIndex: boolean, findings: Findings): void {
  stringsIn(object.spec, "finalizers").forEach((name, index) => {
    const at = withIndex ? `spec.finalizers[${index}]` : "spec.finalizers";
    findings.text(at, name, checkQualifiedName);
    if (!name.includes("/") && name !== "kubernetes" && name !== "orphan" && name !== "foregroundDeletion") {
      findings.invalid(at, name, "name is neither a standard finalizer name nor is it fully qualified");
    }
  });
}

export function validateNamespace(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  validateSpecFinalizers(object, false, findings);
  return findings.list;
}

export function validateNamespaceSubresource(next: KubernetesObject, subresource: string): FieldError[] {
  const findings = new Findings();
  if (subresource === "finalize") validateSpecFinalizers(next, true, findings);
  else {
    const phase = stringIn(next.status, "phase");
    if (!next.metadata.deletionTimestamp) {
      if (phase !== "Active") {
        findings.invalid("status.Phase", phase, "may only be 'Active' if `deletionTimestamp` is empty");
      }
    } else if (phase !== "Terminating") {
      const text = "may only be 'Terminating' if `deletionTimestamp` is not empty";
      findings.invalid("status.Phase", phase, text);
    }
  }
  return findings.list;
}
