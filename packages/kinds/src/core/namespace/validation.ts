/** Validation of Namespaces. */
import type { FieldError } from "@quorate/object";
import { checkFinalizerName, FieldErrors } from "@quorate/schema";
import type { Namespace } from "@quorate/schema/api/core/v1";

function validateFinalizers({ spec }: Namespace, fieldOf: (index: number) => string): FieldError[] {
  const errors = new FieldErrors();
  spec?.finalizers?.forEach((name, index) => {
    errors.qualifiedName(fieldOf(index), name);
    errors.string(fieldOf(index), name, checkFinalizerName);
  });
  return errors.list;
}

/** Compat: on create, errors name the list of finalizers, not the entry. */
export function validateNamespace(namespace: Namespace): FieldError[] {
  return validateFinalizers(namespace, () => "spec.finalizers");
}

/** A write of the finalize subresource. */
export function validateNamespaceFinalize(namespace: Namespace): FieldError[] {
  return validateFinalizers(namespace, (index) => `spec.finalizers[${index}]`);
}

/** The phase follows the deletionTimestamp. */
export function validateNamespaceStatus({ metadata, status }: Namespace): FieldError[] {
  const errors = new FieldErrors();
  const [phase, when] = metadata.deletionTimestamp ? ["Terminating", "not empty"] : ["Active", "empty"];
  if (status?.phase !== phase) {
    errors.invalid(
      "status.Phase",
      status?.phase ?? "",
      `may only be '${phase}' if \`deletionTimestamp\` is ${when}`,
    );
  }
  return errors.list;
}
