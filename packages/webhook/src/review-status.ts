/**
 * Reads the status of a TokenReview, SubjectAccessReview or ImageReview. Safety: a response that Go can't
 * decode is a failure of the webhook, to which its failure policy applies, and not a verdict to be cached.
 */
import { CodedError } from "@quorate/base";
import { isObject, type JsonObject, objectIn, stringIn } from "@quorate/object";

/** A JSON type: a list has the type of its items, and the field `*` stands for all keys of a map. */
export type JsonShape = "string" | "boolean" | [JsonShape] | { readonly [field: string]: JsonShape };

/** Throws CodedError `WEBHOOK_FAILED` for another kind or a field of another type; null counts as absent. */
export function readReviewStatus(review: unknown, kind: string, status: JsonShape): JsonObject {
  const given = stringIn(review, "kind");
  const invalid = (why: string) => new CodedError("WEBHOOK_FAILED", `the response is no ${kind}${why}`);
  if (!isObject(review)) throw invalid("");
  if (given !== "" && given !== kind) throw invalid(` but a ${given}`);
  const field = findMismatch(review["status"], status, "status");
  if (field !== undefined) throw invalid(`: ${field} has the wrong type`);
  return objectIn(review, "status");
}

/** The path of the first value that does not have its shape. */
function findMismatch(value: unknown, shape: JsonShape, path: string): string | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof shape === "string") return typeof value === shape ? undefined : path;
  if (Array.isArray(shape) ? !Array.isArray(value) : !isObject(value)) return path;
  for (const [key, item] of Object.entries(value)) {
    const inner = Array.isArray(shape) ? shape[0] : shape[Object.hasOwn(shape, key) ? key : "*"];
    const found = inner && findMismatch(item, inner, `${path}.${key}`);
    if (found !== undefined) return found;
  }
  return undefined;
}
