/** For kinds whose updates are validated like their creates, with a look at the current object. */
import type { FieldError } from "@quorate/object";
import type { KindRules, StrategyContext } from "@quorate/schema";

/** Registers one function for both writes; `current` is undefined on create. */
export function onCreateAndUpdate<T>(
  validate: (object: T, current: T | undefined, context: StrategyContext) => FieldError[],
): Pick<KindRules<T>, "validate" | "validateUpdate"> {
  return { validate: (object, context) => validate(object, undefined, context), validateUpdate: validate };
}
