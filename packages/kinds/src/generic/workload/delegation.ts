/** The annotations by which a Deployment, ReplicaSet or Job names a template of an external Workload. */
import type { ObjectMeta } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { StatusValidator } from "../validation.ts";

const WORKLOAD = "scheduling.k8s.io/workload-name";
const TEMPLATE = "scheduling.k8s.io/group-template-name";
const PAIR = [WORKLOAD, TEMPLATE];

/** The annotations that are immutable on a Job. */
export const JOB_DELEGATION = [...PAIR, "scheduling.k8s.io/parent-compositepodgroup"];

/** An object, or the Job template of a CronJob. */
interface Delegating {
  readonly metadata: ObjectMeta;
  readonly spec: object;
}

const valueIn = (object: Delegating | undefined, key: string) => object?.metadata.annotations?.[key];

/**
 * Both annotations or neither, and not beside `spec.scheduling`; what `current` has may stay. `prefix` is the
 * path of a template, with a dot at its end.
 */
export function validateDelegation(
  next: Delegating,
  current: Delegating | undefined,
  errors: FieldErrors,
  prefix = "",
): void {
  if (!errors.gates.hasChange("WorkloadDelegation")) return;
  const given = PAIR.filter((key) => valueIn(next, key) !== undefined);
  const isOld = (key: string) =>
    current && "scheduling" in current.spec && valueIn(current, key) !== undefined;
  const conflicting = "scheduling" in next.spec && given.find((key) => !isOld(key));
  if (conflicting) {
    const detail = `must not be set together with the ${conflicting} annotation`;
    errors.addAll([{ type: "Invalid", field: `${prefix}spec.scheduling`, detail }]);
  }
  if (given.length === 0 || (current && prefix === "")) return;
  if (current && PAIR.every((key) => valueIn(next, key) === valueIn(current, key))) return;
  for (const key of PAIR.filter((one) => !valueIn(next, one))) {
    const why = `must be set to a non-empty value when ${WORKLOAD} or ${TEMPLATE} is set`;
    errors.required(`${prefix}metadata.annotations[${key}]`, why);
  }
}

/** The annotations are immutable, also in a write of the status. */
export function validateDelegationUpdate(
  next: Delegating,
  current: Delegating,
  errors: FieldErrors,
  keys: readonly string[] = PAIR,
): void {
  if (!errors.gates.hasChange("WorkloadDelegation")) return;
  for (const key of keys.filter((one) => valueIn(next, one) !== valueIn(current, one))) {
    errors.invalid(`metadata.annotations[${key}]`, valueIn(next, key) ?? "", "field is immutable");
  }
}

/** Adds that rule to the validation of a status. */
export function withDelegationKept<T extends Delegating>(
  validate: StatusValidator<T>,
  keys?: readonly string[],
): StatusValidator<T> {
  return (next, current, context) => {
    if (!context.gates.hasChange("WorkloadDelegation")) return validate(next, current, context);
    const errors = new FieldErrors(context.gates);
    validateDelegationUpdate(next, current, errors, keys);
    return [...errors.list, ...validate(next, current, context)];
  };
}
