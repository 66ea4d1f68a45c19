/** Validation of taints, and of the two legacy annotations of Nodes that hold JSON. */
import { checkLabelValue, objectJson } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { Taint } from "@quorate/schema/api/core/v1";
import { GO_STRING, type GoShape, readEmbeddedJson } from "../../generic/embedded-json.ts";

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];
const TAINTS = "scheduler.alpha.kubernetes.io/taints";
const AVOID_PODS = "scheduler.alpha.kubernetes.io/preferAvoidPods";

const struct = (name: string, fields: GoShape["fields"]): GoShape => ({ name, json: "object", fields });
const listOf = (items: GoShape): GoShape => ({ name: `[]${items.name}`, json: "array", items });

const TAINTS_SHAPE = listOf(
  struct("core.Taint", {
    Key: GO_STRING,
    Value: GO_STRING,
    Effect: { ...GO_STRING, name: "core.TaintEffect" },
  }),
);
const OWNER_SHAPE = struct("v1.OwnerReference", {
  apiVersion: GO_STRING,
  kind: GO_STRING,
  name: GO_STRING,
  controller: { name: "bool", json: "bool" },
});
const AVOID_PODS_SHAPE = struct("v1.AvoidPods", {
  preferAvoidPods: listOf(
    struct("v1.PreferAvoidPodsEntry", {
      podSignature: struct("v1.PodSignature", { podController: OWNER_SHAPE }),
      reason: GO_STRING,
      message: GO_STRING,
    }),
  ),
});

type AnnotatedTaint = { Key?: string; Value?: string; Effect?: string } | undefined;
type AvoidEntry = { podSignature?: { podController?: { controller?: boolean } } } | undefined;

/** No two taints have the same key and effect. */
export function validateTaints(taints: readonly Taint[], field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  taints.forEach((taint, index) => {
    const at = `${field}[${index}]`;
    const { key, value = "", effect, timeAdded = null } = taint;
    errors.qualifiedName(`${at}.key`, key);
    const found = checkLabelValue(value);
    if (found.length > 0) errors.invalid(`${at}.value`, value, found.join(";"));
    errors.oneOf(taint, "effect", at, EFFECTS);
    const identity = objectJson([key, effect]);
    const shown = { Key: key, Value: value, Effect: effect, TimeAdded: timeAdded };
    if (seen.has(identity)) errors.duplicate(at, shown, "taints must be unique by key and effect pair");
    seen.add(identity);
  });
}

/** The annotations are not used any more, but must still be well-formed. */
export function validateNodeAnnotations(
  annotations: Readonly<Record<string, string>>,
  errors: FieldErrors,
): void {
  const field = "metadata.annotations";
  if (annotations[TAINTS]) {
    const { value = [], error } = readEmbeddedJson<AnnotatedTaint[]>(annotations[TAINTS], TAINTS_SHAPE);
    if (error) errors.invalid(field, TAINTS, error);
    const taints = value.map(({ Key = "", Value, Effect = "" } = {}) => ({
      key: Key,
      value: Value,
      effect: Effect,
    }));
    validateTaints(taints, `${field}.${TAINTS}`, errors);
  }
  if (!annotations[AVOID_PODS]) return;
  const { value, error } = readEmbeddedJson<{ preferAvoidPods?: AvoidEntry[] }>(
    annotations[AVOID_PODS],
    AVOID_PODS_SHAPE,
  );
  if (error) errors.invalid(`${field}.AvoidPods`, AVOID_PODS, error);
  value?.preferAvoidPods?.forEach((entry, index) => {
    const at = `${field}.${AVOID_PODS}[${index}].PodSignature`;
    const owner = entry?.podSignature?.podController;
    if (!owner) errors.required(at);
    else if (!owner.controller)
      errors.invalid(`${at}.PodController.Controller`, false, "must point to a controller");
  });
}
