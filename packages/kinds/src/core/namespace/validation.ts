/** Validation of Namespaces. */
import {
  checkQualifiedName,
  type FieldError,
  type KubernetesObject,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";

/** Finalizers of a namespace's spec: a domain of their own, or the one of Kubernetes. */
function validateSpecFinalizers(object: KubernetesObject, withIndex: boolean, errors: FieldErrors): void {
  stringsIn(object.spec, "finalizers").forEach((name, index) => {
    const at = withIndex ? `spec.finalizers[${index}]` : "spec.finalizers";
    errors.string(at, name, checkQualifiedName);
    if (!name.includes("/") && name !== "kubernetes" && name !== "orphan" && name !== "foregroundDeletion") {
      errors.invalid(at, name, "name is neither a standard finalizer name nor is it fully qualified");
    }
  });
}

export function validateNamespace(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateSpecFinalizers(object, false, errors);
  return errors.list;
}

export function validateNamespaceSubresource(next: KubernetesObject, subresource: string): FieldError[] {
  const errors = new FieldErrors();
  if (subresource === "finalize") validateSpecFinalizers(next, true, errors);
  else {
    const phase = stringIn(next.status, "phase");
    if (!next.metadata.deletionTimestamp) {
      if (phase !== "Active") {
        errors.invalid("status.Phase", phase, "may only be 'Active' if `deletionTimestamp` is empty");
      }
    } else if (phase !== "Terminating") {
      const text = "may only be 'Terminating' if `deletionTimestamp` is not empty";
      errors.invalid("status.Phase", phase, text);
    }
  }
  return errors.list;
}
