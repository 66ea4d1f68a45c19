/** Validation of a CRD's names: `spec.names` and `status.acceptedNames`. */
import {
  checkDns1035Label,
  type FieldError,
  invalid,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  stringIn,
  stringsIn,
} from "@quorate/object";

const MIXED = "may have mixed case, but should otherwise match: ";

/** Validates the names that are set; `field` is their path. */
export function crdNameErrors(names: JsonObject, field: string): FieldError[] {
  const errors: FieldError[] = [];
  const check = (key: string, name: string, isKind = false) => {
    if (name === "" && !key.endsWith("]")) return;
    const bad = checkDns1035Label(isKind ? name.toLowerCase() : name);
    if (bad.length > 0) errors.push(invalid(`${field}.${key}`, name, (isKind ? MIXED : "") + bad.join(",")));
  };
  const list = (key: string) => {
    stringsIn(names, key).forEach((name, index) => {
      check(`${key}[${index}]`, name);
    });
  };
  for (const key of ["plural", "singular"]) check(key, stringIn(names, key));
  for (const key of ["kind", "listKind"]) check(key, stringIn(names, key), true);
  list("shortNames");
  const kind = stringIn(names, "kind");
  if (kind !== "" && kind === stringIn(names, "listKind")) {
    errors.push(invalid(`${field}.listKind`, kind, "kind and listKind may not be the same"));
  }
  list("categories");
  return errors;
}

/** Field errors of a CRD's new status. */
export function validateCrdStatus({ status }: KubernetesObject): FieldError[] {
  return crdNameErrors(objectIn(status, "acceptedNames"), "status.acceptedNames");
}
