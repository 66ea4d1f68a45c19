/** Validation of RuntimeClasses. */
import { type FieldError, objectJson } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { RuntimeClass } from "@quorate/schema/api/node/v1";
import { validateOverhead } from "../core/pod/validation/resources.ts";
import { validateTolerations } from "../core/pod/validation/tolerations.ts";
import type { Gated } from "../generic/validation.ts";

/** The handler, the overhead and where pods of the class may run. */
export function validateRuntimeClass(
  { handler, overhead, scheduling = {} }: RuntimeClass,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors(gates);
  if (!gates.hasChange("HandWrittenTwinsRemoved")) {
    if (handler || !gates.hasChange("PreciseErrorTypes")) errors.label("handler", handler);
    else errors.required("handler");
  }
  if (overhead?.podFixed) validateOverhead(overhead.podFixed, "overhead", errors);
  const { nodeSelector = {}, tolerations = [] } = scheduling;
  errors.labels(nodeSelector, "scheduling.nodeSelector");
  const repeated = gates.hasChange("RuntimeTolerationsPath") ? "" : ".tolerations";
  validateTolerations(tolerations, `scheduling.tolerations${repeated}`, errors);
  const seen = new Set<string>();
  tolerations.forEach(
    ({ key = "", operator = "", value = "", effect = "", tolerationSeconds = null }, index) => {
      const compared = { Key: key, Operator: operator, Value: value, Effect: effect };
      const identity = objectJson(compared);
      if (seen.has(identity)) {
        errors.duplicate(`scheduling.tolerations[${index}]`, {
          ...compared,
          TolerationSeconds: tolerationSeconds,
        });
      }
      seen.add(identity);
    },
  );
  return errors.list;
}

/** As on create; the handler is immutable. */
export function validateRuntimeClassUpdate(
  next: RuntimeClass,
  current: RuntimeClass,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors();
  if (!context.gates.hasChange("HandWrittenTwinsRemoved"))
    errors.immutable(next.handler, current.handler, "handler");
  return [...validateRuntimeClass(next, context), ...errors.list];
}
