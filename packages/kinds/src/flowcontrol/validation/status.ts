/** Validation of the status of FlowSchemas and PriorityLevelConfigurations. */
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { FlowSchema, PriorityLevelConfiguration } from "@quorate/schema/api/flowcontrol/v1";

/** Each condition has a type, and no type repeats. */
export function validateFlowControlStatus({ status }: FlowSchema | PriorityLevelConfiguration): FieldError[] {
  const errors = new FieldErrors();
  const types = new Set<string>();
  status.conditions?.forEach(({ type = "" }, index) => {
    const at = `status.conditions[${index}].type`;
    if (types.has(type)) errors.duplicate(at, type);
    types.add(type);
    if (type === "") errors.required(at);
  });
  return errors.list;
}
