/** Validation of StorageVersionMigrations. */

import { type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import { type StatusValidator, validateConditions } from "../generic/validation.ts";

/** resourceVersion is set once; Succeeded and Failed exclude each other and are final. */
export const validateMigrationStatus: StatusValidator = (next, current) => {
  const errors = new FieldErrors();
  const version = stringIn(next.status, "resourceVersion");
  const before = stringIn(current.status, "resourceVersion");
  const at = "status.resourceVersion";
  if (version !== "" && !/^[1-9]\d*$/.test(version)) {
    errors.invalid(at, version, `resource version is not well formed: ${version}`);
  }
  validateConditions(next.status ?? {}, "status", errors);
  if (before !== "" && version !== before) errors.invalid(at, version, IMMUTABLE);
  const isTrue = ({ status }: KubernetesObject, type: string) =>
    objectsIn(status, "conditions").some((item) => item.type === type && item.status === "True");
  const say = (text: string) =>
    errors.invalid("status.conditions", objectsIn(next.status, "conditions"), text);
  if (isTrue(next, "Succeeded") && isTrue(next, "Failed")) {
    say("Both success and failed conditions cannot be true at the same time");
  }
  for (const [type, name] of [["Succeeded", "Success"] as const, ["Failed", "Failed"] as const]) {
    if (isTrue(current, type) && !isTrue(next, type)) {
      say(`${name} condition cannot be set to false once it is true`);
    }
  }
  return errors.list;
};
