/** Warnings of CRDs: what is valid but will not have the intended effect. */

import { lookupTable } from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import { type KubernetesObject, objectIn, objectJson, objectsIn } from "@quorate/object";
import type { StrategyContext } from "@quorate/schema";
import { itemsOf, type SchemaProps, someSchema } from "./schema-props.ts";
import { isStringFormat } from "./string-formats.ts";

const NUMBER_FORMATS: Readonly<Record<string, readonly string[]>> = lookupTable({
  integer: ["int32", "int64"],
  number: ["float", "double"],
});

/** Messages for the Warning header; an update gets only those that are new. */
export function crdWarnings(
  crd: KubernetesObject,
  current: KubernetesObject | undefined,
  context?: StrategyContext,
): string[] {
  const gates = context?.gates ?? DEFAULT_FEATURE_GATES;
  const known = new Set(current === undefined ? [] : oddities(current, gates));
  return oddities(crd, gates).filter((text) => !known.has(text));
}

function oddities(crd: KubernetesObject, gates: FeatureGates): string[] {
  const formats = new Set<string>();
  const sets = new Set<string>();
  const look = (props: SchemaProps): boolean => {
    const { type, format } = props;
    if (format && !isKnown(type ?? "", format, gates))
      formats.add(`unrecognized format ${objectJson(format)}`);
    const items = props["x-kubernetes-list-type"] === "set" ? itemsOf(props)?.type : undefined;
    if ((items === "object" || items === "array") && gates.hasChange("CompoundSetWarning")) {
      const why = "is not supported by server-side apply or CEL validation rules";
      sets.add(`x-kubernetes-list-type: set for items of type "${items}" ${why}`);
    }
    return false;
  };
  for (const version of objectsIn(crd.spec, "versions")) {
    someSchema(objectIn(objectIn(version, "schema"), "openAPIV3Schema") as SchemaProps, look);
  }
  return [...formats, ...[...sets].sort()];
}

function isKnown(type: string, format: string, gates: FeatureGates): boolean {
  if (type !== "string" && !gates.hasChange("NumberRangesEnforced")) return true;
  if (type === "" || type === "string") return isStringFormat(format, gates);
  return NUMBER_FORMATS[type]?.includes(format) ?? false;
}
