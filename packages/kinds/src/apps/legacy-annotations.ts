/** Compat: two integer fields of removed API versions, which apps/v1 carries as annotations. */
import { goQuote, type ObjectMeta } from "@quorate/object";

/** spec.rollbackTo.revision of a Deployment. */
export const ROLLBACK_TO = "deprecated.deployment.rollback.to";
/** spec.templateGeneration of a DaemonSet. */
export const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

/** The int64 in `text`, or the error message of Go's `strconv.ParseInt`. */
export function parseInt64(text: string): bigint | string {
  const failure = (reason: string) => `strconv.ParseInt: parsing ${goQuote(text)}: ${reason}`;
  if (!/^[+-]?\d+$/.test(text)) return failure("invalid syntax");
  // Bound: BigInt is slow on long input.
  const value = Math.abs(Number(text)) < 1e19 ? BigInt(text) : undefined;
  return value !== undefined && BigInt.asIntN(64, value) === value ? value : failure("value out of range");
}

/** The value of such an annotation; undefined if it is absent or not an int64. */
export function integerAnnotation({ annotations }: ObjectMeta, key: string): bigint | undefined {
  const text = annotations?.[key];
  const value = text === undefined ? undefined : parseInt64(text);
  return typeof value === "bigint" ? value : undefined;
}

/** Sets an annotation, or removes it for undefined. The map is replaced, as another object may share it. */
export function setAnnotation(metadata: ObjectMeta, key: string, value: bigint | string | undefined): void {
  const { [key]: before, ...annotations } = metadata.annotations ?? {};
  if (before === value?.toString()) return;
  if (value !== undefined) annotations[key] = String(value);
  if (Object.keys(annotations).length > 0) metadata.annotations = annotations;
  else delete metadata.annotations;
}
