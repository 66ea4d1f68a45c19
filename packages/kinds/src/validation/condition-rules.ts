/** Conditions as meta/v1 has them, in the status of newer kinds. */
import {
  checkQualifiedName,
  hasField,
  type JsonObject,
  numberIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { Findings } from "@quorate/schema";

const STATUSES = ["False", "True", "Unknown"];
const REASON = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const REASON_PATTERN = new RegExp(`^${REASON}$`);
const REASON_BYTES_MAX = 1024;
const MESSAGE_BYTES_MAX = 32 * 1024;

/** Each has a type of its own, a status, a time and a reason. */
export function validateConditions(holder: JsonObject, field: string, findings: Findings): void {
  const types = new Set<string>();
  objectsIn(holder, "conditions").forEach((condition, index) => {
    const at = `${field}.conditions[${index}]`;
    const type = stringIn(condition, "type");
    if (types.has(type)) findings.duplicate(at, type);
    types.add(type);
    if (type === "") findings.required(`${at}.type`, "is required");
    else findings.text(`${at}.type`, type, checkQualifiedName);
    findings.oneOf(condition, "status", at, STATUSES);
    const generation = numberIn(condition, "observedGeneration");
    if (generation < 0) {
      findings.invalid(`${at}.observedGeneration`, generation, "must be greater than or equal to zero");
    }
    if (!hasField(condition, "lastTransitionTime")) findings.required(`${at}.lastTransitionTime`);
    findings.requiredText(condition, "reason", at, checkReason);
    if (Buffer.byteLength(stringIn(condition, "reason")) > REASON_BYTES_MAX) {
      findings.tooLong(`${at}.reason`, REASON_BYTES_MAX);
    }
    if (Buffer.byteLength(stringIn(condition, "message")) > MESSAGE_BYTES_MAX) {
      findings.tooLong(`${at}.message`, MESSAGE_BYTES_MAX);
    }
  });
}

function checkReason(reason: string): string[] {
  if (REASON_PATTERN.test(reason)) return [];
  const examples = ["MY_NAME", "MyName", "ReasonA,ReasonB", "ReasonA:ReasonB"];
  const shown = ["e.g. 'my_name'", ...examples.map((text) => `or '${text}'`)].join(",  ");
  return [
    "a condition reason must start with alphabetic character, optionally followed by a string of " +
      "alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' " +
      `(${shown}, regex used for validation is '${REASON}')`,
  ];
}
