/**
 * Strict decoding of `apiserver.config.k8s.io` files, as in kube-apiserver: an unknown field or a wrong type
 * is an error that names its path.
 */
import type { JsonObject } from "@quorate/object";

/** What a field may hold: a plain type, a list of one shape, or an object with these fields. */
export type FieldShape =
  | "text"
  | "number"
  | "boolean"
  | "any"
  | readonly [FieldShape]
  | { readonly [name: string]: FieldShape };

/** The schema of a file. */
export interface ConfigurationForm {
  readonly kind: string;
  /** All served versions, like `apiserver.config.k8s.io/v1`. */
  readonly apiVersions: readonly string[];
  readonly fields: { readonly [name: string]: FieldShape };
}

const UNKNOWN = "unknown field";

/** The content as an object of that kind; throws an Error that says what it is instead. */
export function readStrictly(content: unknown, { kind, apiVersions, fields }: ConfigurationForm): JsonObject {
  if (!isObject(content)) throw new Error(`it holds no object: expected a ${kind} of ${apiVersions[0]}`);
  const { kind: givenKind, apiVersion, ...rest } = content;
  if (typeof givenKind !== "string" || givenKind === "") throw new Error("Object 'Kind' is missing");
  if (typeof apiVersion !== "string" || apiVersion === "") throw new Error("Object 'apiVersion' is missing");
  if (givenKind !== kind || !apiVersions.includes(apiVersion)) {
    const expected = `expected ${kind} of ${apiVersions.join(", ")}`;
    throw new Error(`no kind "${givenKind}" is registered for version "${apiVersion}": ${expected}`);
  }
  const errors = problemsOf(rest, fields, "");
  if (errors.length > 0) throw new Error(`strict decoding error: ${errors.join(", ")}`);
  return rest as JsonObject;
}

/** For files whose unknown fields kube-apiserver ignores: returns those, and the fields of a wrong type. */
export function checkLeniently(content: unknown, shape: FieldShape): { unknown: string[]; wrong: string[] } {
  const all = problemsOf(content, shape, "");
  const isUnknown = (problem: string) => problem.startsWith(UNKNOWN);
  return { unknown: all.filter(isUnknown), wrong: all.filter((problem) => !isUnknown(problem)) };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function problemsOf(value: unknown, shape: FieldShape, path: string): string[] {
  // As in kube-apiserver, null means absent.
  if (value === null || value === undefined || shape === "any") return [];
  if (typeof shape === "string") {
    const given = typeof value === "string" ? "text" : typeof value;
    return given === shape ? [] : [wrongType(path, shape, value)];
  }
  if (isList(shape)) {
    if (!Array.isArray(value)) return [wrongType(path, "list", value)];
    return value.flatMap((item, index) => problemsOf(item, shape[0], `${path}[${index}]`));
  }
  if (!isObject(value)) return [wrongType(path, "object", value)];
  return Object.entries(value).flatMap(([name, field]) => {
    const at = path === "" ? name : `${path}.${name}`;
    const known = Object.hasOwn(shape, name) ? shape[name] : undefined;
    return known === undefined ? [`${UNKNOWN} "${at}"`] : problemsOf(field, known, at);
  });
}

function isList(shape: FieldShape): shape is readonly [FieldShape] {
  return Array.isArray(shape);
}

/** The value itself may be a secret. */
function wrongType(path: string, wanted: string, value: unknown): string {
  const given = Array.isArray(value) ? "list" : typeof value;
  return `field "${path}" must be a ${wanted}, not a ${given === "string" ? "text" : given}`;
}
