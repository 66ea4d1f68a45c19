/** Labels and annotations that a conversion webhook has changed: no other validation sees them. */
import { type FieldError, jsonEqual, type KubernetesObject, textOf, unclassified } from "@quorate/object";
import { validateAnnotations, validateLabels } from "@quorate/schema";

/** Throws a 500 if they were changed and are invalid. */
export function requireValidMetadata(original: KubernetesObject, { metadata }: KubernetesObject): void {
  const { labels = {}, annotations = {} } = original.metadata;
  const errors: FieldError[] = [];
  if (!jsonEqual(labels, metadata.labels ?? {})) validateLabels(metadata.labels, "metadata.labels", errors);
  if (!jsonEqual(annotations, metadata.annotations ?? {})) {
    validateAnnotations(metadata.annotations, "metadata.annotations", errors);
  }
  if (errors.length === 0) return;
  const about = `conversion webhook for ${original.apiVersion}, Kind=${original.kind}`;
  throw unclassified(`${about} returned invalid metadata: ${errors.map(textOf).join(", ")}`);
}
