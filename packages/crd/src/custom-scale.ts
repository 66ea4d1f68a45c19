/** The scale subresource of a custom resource: replicas and selector at the paths that its CRD names. */
import {
  badRequest,
  type FieldError,
  internalError,
  invalid,
  isInt64,
  isJsonNumber,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectJson,
  ownField,
  setOwn,
} from "@quorate/object";
import type { ScaleAccess } from "@quorate/schema";

/** `subresources.scale` of a version. */
export interface ScaleProps {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
}

const INT32_MAX = 2 ** 31 - 1;

/** Reads and writes the replicas of objects by the paths of a CRD. */
export function customScale(scale: ScaleProps): ScaleAccess {
  const replicas = partsOf(scale.specReplicasPath);
  const statusReplicas = partsOf(scale.statusReplicasPath);
  const selector = scale.labelSelectorPath ? partsOf(scale.labelSelectorPath) : undefined;
  return {
    replicasPath: replicas,
    read: (object, unset) => {
      const wanted = valueAt(object, replicas) ?? unset;
      if (wanted === undefined) {
        throw internalError(`the spec replicas field ${objectJson(scale.specReplicasPath)} does not exist`);
      }
      return {
        replicas: integerOf(wanted, scale.specReplicasPath),
        statusReplicas: integerOf(valueAt(object, statusReplicas) ?? 0, scale.statusReplicasPath),
        selector: selector === undefined ? "" : String(valueAt(object, selector) ?? ""),
      };
    },
    write: (object, value) => {
      let parent = object as unknown as JsonObject;
      for (const part of replicas.slice(0, -1)) {
        const next = ownField(parent, part);
        if (typeof next === "object" && next !== null && !Array.isArray(next)) parent = next;
        else {
          const made: JsonObject = {};
          setOwn(parent, part, made);
          parent = made;
        }
      }
      setOwn(parent, replicas.at(-1)!, value);
    },
  };
}

/** Field errors of the fields that a scale shows; `isStatus`: only those of the status. */
export function validateScale(scale: ScaleProps, object: KubernetesObject, isStatus: boolean): FieldError[] {
  const errors: FieldError[] = [];
  for (const path of isStatus
    ? [scale.statusReplicasPath]
    : [scale.specReplicasPath, scale.statusReplicasPath]) {
    const parts = partsOf(path);
    const value = valueAt(object, parts);
    const why = value === undefined ? whyNoWay(object, parts) : whyNoCount(value, path);
    if (why !== "") errors.push(invalid(path, value !== undefined && isInt64(value) ? value : 0, why));
  }
  const { labelSelectorPath } = scale;
  if (!labelSelectorPath) return errors;
  const parts = partsOf(labelSelectorPath);
  const selector = valueAt(object, parts);
  if (typeof selector === "string") return errors;
  const why =
    selector === undefined ? whyNoWay(object, parts) : wrongType(selector, labelSelectorPath, "string");
  if (why !== "") errors.push(invalid(labelSelectorPath, "", why));
  return errors;
}

/** Why the path can't be resolved: a part of it exists and is not an object. */
function whyNoWay(object: KubernetesObject, parts: readonly string[]): string {
  for (let i = 1; i < parts.length; i++) {
    const value = valueAt(object, parts.slice(0, i));
    if (value === undefined || value === null) return "";
    if (typeof value === "object" && !Array.isArray(value)) continue;
    return wrongType(value, `.${parts.slice(0, i + 1).join(".")}`, "map[string]interface{}");
  }
  return "";
}

function whyNoCount(value: JsonValue, path: string): string {
  if (!isInt64(value)) return wrongType(value, path, "int64");
  if (value < 0) return "should be a non-negative integer";
  return value > INT32_MAX ? `should be less than or equal to ${INT32_MAX}` : "";
}

function wrongType(value: JsonValue, path: string, wanted: string): string {
  return `${path} accessor error: ${goText(value)} is of the type ${goTypeOf(value)}, expected ${wanted}`;
}

/** As Go prints it. */
function goText(value: JsonValue | undefined): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return `[${value.map(goText).join(" ")}]`;
  if (typeof value !== "object") return String(value);
  const entries = Object.keys(value).sort();
  return `map[${entries.map((key) => `${key}:${goText(value[key])}`).join(" ")}]`;
}

function goTypeOf(value: JsonValue): string {
  if (value === null) return "<nil>";
  if (Array.isArray(value)) return "[]interface {}";
  if (typeof value === "object") return "map[string]interface {}";
  if (isJsonNumber(value)) return isInt64(value) ? "int64" : "float64";
  return typeof value === "boolean" ? "bool" : "string";
}

function integerOf(value: JsonValue, path: string): number {
  if (isInt64(value)) return Number(value);
  throw badRequest(wrongType(value, path, "int64"));
}

/** `.spec.replicas` -> `spec`, `replicas`. */
function partsOf(path: string): readonly string[] {
  return path.replace(/^\./, "").split(".");
}

function valueAt(object: KubernetesObject, parts: readonly string[]): JsonValue | undefined {
  let value: JsonValue | undefined = object as unknown as JsonObject;
  for (const part of parts) {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
    value = ownField(value, part);
  }
  return value;
}
