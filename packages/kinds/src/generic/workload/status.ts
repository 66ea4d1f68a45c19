/** Validation of the counters in a workload's status. */
import type { FieldError, Int64 } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { ReplicaSetStatus } from "@quorate/schema/api/apps/v1";

/** The numeric fields of a status. */
type Counter<Status> = {
  [Key in keyof Status & string]-?: NonNullable<Status[Key]> extends Int64 ? Key : never;
}[keyof Status & string];

/** What a status must keep. */
interface CounterRules<Status> {
  /** The counters that may not be negative, in the order of their errors. */
  readonly counters: readonly Counter<Status>[];
  /** Those that may not exceed `replicas`. */
  readonly withinReplicas?: readonly Counter<Status>[];
  /** If set, `availableReplicas` may not exceed `readyReplicas`, which the message names like this. */
  readonly readyName?: string;
}

/** Returns a validator of status updates. A collisionCount, where the kind has one, never decreases. */
export function counterValidator<Status extends object>({
  counters,
  withinReplicas = [],
  readyName,
}: CounterRules<Status>): (next: { status: Status }, current: { status: Status }) => FieldError[] {
  return (next, current) => {
    const errors = new FieldErrors();
    const status = next.status as Readonly<Record<string, number | undefined>>;
    for (const key of counters) errors.nonNegative(status, key, "status");
    const { replicas = 0, readyReplicas = 0, availableReplicas = 0, collisionCount } = status;
    for (const key of withinReplicas) {
      const count = status[key] ?? 0;
      if (count > replicas) errors.invalid(`status.${key}`, count, "cannot be greater than status.replicas");
    }
    if (readyName !== undefined && availableReplicas > readyReplicas) {
      errors.invalid("status.availableReplicas", availableReplicas, `cannot be greater than ${readyName}`);
    }
    const { collisionCount: before } = current.status as typeof status;
    if (before !== undefined && (collisionCount === undefined || collisionCount < before)) {
      errors.invalid("status.collisionCount", collisionCount ?? 0, "cannot be decremented");
    }
    return errors.list;
  };
}

/** Also validates ReplicationControllers, which have no terminatingReplicas. */
export const validateReplicaSetStatus = counterValidator<Omit<ReplicaSetStatus, "conditions">>({
  counters: [
    "replicas",
    "fullyLabeledReplicas",
    "readyReplicas",
    "availableReplicas",
    "observedGeneration",
    "terminatingReplicas",
  ],
  withinReplicas: ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"],
  readyName: "readyReplicas",
});
