/** Validation of PersistentVolumeClaim specs, alone or as templates. */

import {
  checkDns1123Subdomain,
  fieldOf,
  hasField,
  type JsonObject,
  objectIn,
  Quantity,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { type FieldErrors, POINTER } from "@quorate/schema";
import { validateSelectorIn } from "../../generic/validation.ts";

const ACCESS_MODES = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
export const VOLUME_MODES = ["Block", "Filesystem"];

export function validateAccessModes(modes: readonly string[], field: string, errors: FieldErrors): void {
  for (const mode of modes) if (!ACCESS_MODES.includes(mode)) errors.notSupported(field, mode, ACCESS_MODES);
  const others = modes.some((mode) => mode !== "ReadWriteOncePod" && ACCESS_MODES.includes(mode));
  if (modes.includes("ReadWriteOncePod") && others) {
    errors.forbidden(field, "may not use ReadWriteOncePod with other access modes");
  }
}

export function validateClaimSpec(spec: JsonObject, field: string, errors: FieldErrors): void {
  const modes = stringsIn(spec, "accessModes");
  if (modes.length === 0) {
    errors.required(`${field}.accessModes`, "at least 1 access mode is required");
  }
  validateSelectorIn(spec, "selector", field, errors);
  validateAccessModes(modes, `${field}.accessModes`, errors);
  const storage = fieldOf(objectIn(objectIn(spec, "resources"), "requests"), "storage");
  if (storage === undefined) errors.required(`${field}.resources[storage]`);
  else {
    const amount = Quantity.parse(storage as string);
    if (amount.sign <= 0) {
      errors.invalid(`${field}.resources[storage]`, amount.toString(), "must be greater than zero");
    }
  }
  for (const key of ["storageClassName", "volumeAttributesClassName"]) {
    errors.optionalString(spec, key, field, checkDns1123Subdomain);
  }
  errors.oneOf(spec, "volumeMode", field, VOLUME_MODES, POINTER);
  if (hasField(spec, "dataSource")) {
    const source = objectIn(spec, "dataSource");
    errors.requiredString(source, "name", `${field}.dataSource`);
    errors.requiredString(source, "kind", `${field}.dataSource`);
    const isCore = stringIn(source, "apiGroup") === "";
    if (isCore && stringIn(source, "kind") !== "PersistentVolumeClaim" && stringIn(source, "kind") !== "") {
      errors.invalid(
        `${field}.dataSource`,
        stringIn(source, "kind"),
        "must be 'PersistentVolumeClaim' when referencing the default apiGroup",
      );
    }
  }
}
