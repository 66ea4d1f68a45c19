/**
 * Validation of CRDs. Errors use the field paths of kube-apiserver's internal type: a part that is the same
 * in all versions (or belongs to the only version) is reported at the top level of the spec.
 */

import type { FeatureGates } from "@quorate/base/feature-gates";
import {
  checkDns1035Label,
  checkDns1123Subdomain,
  type FieldError,
  invalid,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  notSupported,
  objectIn,
  objectsIn,
  required,
  stringIn,
  stringsIn,
  tooMany,
} from "@quorate/object";
import { IMMUTABLE, type StrategyContext } from "@quorate/schema";
import { addErrors } from "./add-errors.ts";
import { hasCondition } from "./compiled-crd.ts";
import { bundleErrors } from "./conversion-ca-bundle.ts";
import { validateConversion } from "./conversion-validation.ts";
import { approvalErrors } from "./crd-approval.ts";
import { crdNameErrors } from "./crd-names.ts";
import { mayStayLoose, validateCrdSchema } from "./crd-schema-validation.ts";
import { findField } from "./field-path.ts";
import { goVersions } from "./go-crd.ts";
import { type SchemaProps, someSchema } from "./schema-props.ts";

const SCOPES = ["Cluster", "Namespaced"];
const COLUMN_TYPES = ["boolean", "date", "integer", "number", "string"];
const COLUMN_FORMATS = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];
const SELECTABLE_TYPES: ReadonlySet<string> = new Set(["string", "boolean", "integer"]);
const SELECTABLE_MAX = 8;
const WARNING_MAX = 256;

/** Parts of a version that are reported at the top level if they are the same in all versions. */
const PARTS = {
  schema: "validation",
  subresources: "subresources",
  additionalPrinterColumns: "additionalPrinterColumns",
  selectableFields: "selectableFields",
} as const;
type Part = keyof typeof PARTS;

/** Field errors of a new CRD, or (with `current`) a changed one; its metadata is checked elsewhere. */
export function validateCrd(
  crd: KubernetesObject,
  current: KubernetesObject | undefined,
  context?: Pick<StrategyContext, "gates">,
): FieldError[] {
  const spec = crd.spec ?? {};
  const errors: FieldError[] = [];
  if (current === undefined) {
    const expected = `${stringIn(objectIn(spec, "names"), "plural")}.${stringIn(spec, "group")}`;
    for (const field of ["generateName", "name"] as const) {
      const name = crd.metadata[field];
      if (!name || name === expected) continue;
      errors.push(invalid(`metadata.${field}`, name, 'must be spec.names.plural+"."+spec.group'));
    }
  }
  addErrors(errors, new CrdSpecValidator(spec, current?.spec, context?.gates).errors());
  if (current !== undefined) errors.push(...immutableErrors(spec, current));
  addErrors(errors, storedVersionErrors(crd).concat(approvalErrors(crd, current)));
  errors.push(...bundleErrors(crd, current));
  if (isTrueIn(spec, "preserveUnknownFields") && !isTrueIn(current?.spec, "preserveUnknownFields")) {
    const text =
      "cannot set to true, set x-kubernetes-preserve-unknown-fields to true " +
      "in spec.versions[*].schema instead";
    errors.push(invalid("spec.preserveUnknownFields", true, text));
  }
  return errors;
}

class CrdSpecValidator {
  readonly #spec: JsonObject;
  readonly #before: JsonObject | undefined;
  readonly #versions: readonly JsonObject[];
  readonly #errors: FieldError[] = [];
  readonly #shared = new Map<Part, boolean>();
  /** Schemas that have passed the same rules before, by version. */
  readonly #accepted: ReadonlyMap<string, SchemaProps | undefined>;
  readonly #mayBeLoose: boolean;
  readonly #gates: FeatureGates | undefined;

  constructor(spec: JsonObject, before: JsonObject | undefined, gates: FeatureGates | undefined) {
    this.#gates = gates;
    this.#spec = spec;
    this.#before = before;
    this.#versions = objectsIn(spec, "versions");
    const former = objectsIn(before, "versions");
    const keepsAll = isTrueIn(spec, "preserveUnknownFields");
    const accepted = !keepsAll && isTrueIn(before, "preserveUnknownFields") ? [] : former;
    this.#accepted = new Map(accepted.map((version) => [stringIn(version, "name"), schemaOf(version)]));
    this.#mayBeLoose = keepsAll && mayStayLoose(former.map(schemaOf), this.#versions.map(schemaOf));
  }

  errors(): FieldError[] {
    this.#group();
    this.#scope();
    this.#schemas();
    this.#versions.forEach((version, i) => {
      this.#version(version, i);
    });
    this.#versionNames();
    this.#names();
    const [first] = this.#versions;
    if (first !== undefined) this.#parts(first, "spec", (part) => this.#isShared(part), PARTS);
    addErrors(this.#errors, validateConversion(this.#spec));
    return this.#errors;
  }

  #group(): void {
    const group = stringIn(this.#spec, "group");
    const bad = checkDns1123Subdomain(group);
    if (group === "") this.#errors.push(required("spec.group"));
    else if (bad.length > 0) this.#errors.push(invalid("spec.group", group, bad.join(",")));
    else if (!group.includes(".")) {
      this.#errors.push(invalid("spec.group", group, "should be a domain with at least one dot"));
    }
  }

  #scope(): void {
    const scope = stringIn(this.#spec, "scope");
    if (scope === "") this.#errors.push(required("spec.scope"));
    else if (!SCOPES.includes(scope)) this.#errors.push(notSupported("spec.scope", scope, SCOPES));
  }

  #schemas(): void {
    const keepsAll = isTrueIn(this.#spec, "preserveUnknownFields");
    const hadNone = hasNoSchema(this.#before);
    this.#versions.forEach((version, i) => {
      if (schemaOf(version) !== undefined || (hadNone && (keepsAll || version.served !== true))) return;
      const why = hadNone ? "because otherwise all fields are pruned" : "";
      this.#errors.push(required(`spec.versions[${i}].schema.openAPIV3Schema`, why));
    });
    if (!keepsAll) return;
    const hasDefault = (schema: SchemaProps) => schema.default !== undefined && schema.default !== null;
    if (this.#versions.some((version) => someSchema(schemaOf(version), hasDefault))) {
      const text = "must be false in order to use defaults in the schema";
      this.#errors.push(invalid("spec.preserveUnknownFields", true, text));
    }
  }

  #version(version: JsonObject, index: number): void {
    const path = `spec.versions[${index}]`;
    const name = stringIn(version, "name");
    const bad = checkDns1035Label(name);
    if (bad.length > 0) this.#errors.push(invalid(`${path}.name`, name, bad.join(",")));
    for (const text of warningErrors(version)) {
      this.#errors.push(invalid(`${path}.deprecationWarning`, version.deprecationWarning ?? null, text));
    }
    this.#parts(version, path, (part) => !this.#isShared(part), {});
  }

  #parts(
    version: JsonObject,
    path: string,
    isHere: (part: Part) => boolean,
    names: Partial<typeof PARTS>,
  ): void {
    const schema = schemaOf(version);
    const at = (part: Part) => `${path}.${names[part] ?? part}`;
    if (isHere("schema") && schema !== undefined) {
      const before = this.#accepted.get(stringIn(version, "name"));
      const hasStatus = (names.schema ? this.#versions : [version]).some((one) =>
        Boolean(objectIn(one, "subresources").status),
      );
      const circumstances = {
        hasStatus,
        before,
        mayBeLoose: this.#mayBeLoose,
        gates: this.#gates,
      };
      addErrors(this.#errors, validateCrdSchema(schema, at("schema"), circumstances));
    }
    if (isHere("subresources")) this.#scale(objectIn(version, "subresources"), at("subresources"));
    if (isHere("additionalPrinterColumns")) this.#columns(version, at("additionalPrinterColumns"));
    // Compat: kube-apiserver looks for the schema only at the same level as the selectable fields.
    if (isHere("selectableFields"))
      this.#selectable(version, isHere("schema") ? schema : undefined, at("selectableFields"));
  }

  #isShared(part: Part): boolean {
    const [first] = this.#versions;
    const isShared =
      this.#shared.get(part) ??
      (first !== undefined && this.#versions.every((version) => jsonEqual(version[part], first[part])));
    this.#shared.set(part, isShared);
    return isShared;
  }

  #versionNames(): void {
    const names = this.#versions.map((version) => stringIn(version, "name"));
    const given = this.#spec?.versions ?? null;
    const shown = () => given && goVersions(this.#versions, (part) => this.#isShared(part as Part));
    if (new Set(names).size !== names.length) {
      this.#errors.push(invalid("spec.versions", shown(), "must contain unique version names"));
    }
    if (this.#versions.filter((version) => version.storage === true).length !== 1) {
      const text = "must have exactly one version marked as storage version";
      this.#errors.push(invalid("spec.versions", shown(), text));
    }
    const bad = names.length === 0 ? [] : checkDns1035Label(names[0]!);
    if (bad.length > 0 && names[0] !== "")
      this.#errors.push(invalid("spec.version", names[0], bad.join(",")));
  }

  #names(): void {
    const names = objectIn(this.#spec, "names");
    for (const key of ["plural", "singular", "kind", "listKind"]) {
      if (stringIn(names, key) === "") this.#errors.push(required(`spec.names.${key}`));
    }
    addErrors(this.#errors, crdNameErrors(names, "spec.names"));
  }

  #scale(subresources: JsonObject, path: string): void {
    if (!subresources.scale) return;
    const scale = objectIn(subresources, "scale");
    for (const [key, under] of [
      ["specReplicasPath", [".spec."]],
      ["statusReplicasPath", [".status."]],
      ["labelSelectorPath", [".spec.", ".status."]],
    ] as const) {
      const field = `${path}.scale.${key}`;
      const text = stringIn(scale, key);
      if (text === "") {
        if (key !== "labelSelectorPath") this.#errors.push(required(field));
      } else if (!text.startsWith(".")) {
        this.#errors.push(invalid(field, text, "must be a simple json path starting with ."));
      } else if (!under.some((prefix) => text.startsWith(prefix))) {
        const where = under.length === 1 ? under[0].slice(0, -1) : "either .spec or .status";
        this.#errors.push(invalid(field, text, `should be a json path under ${where}`));
      }
    }
  }

  #columns(version: JsonObject, path: string): void {
    objectsIn(version, "additionalPrinterColumns").forEach((column, i) => {
      const field = `${path}[${i}]`;
      const [type, format, text] = ["type", "format", "jsonPath"].map((key) => stringIn(column, key));
      if (stringIn(column, "name") === "") this.#errors.push(required(`${field}.name`));
      const types = `must be one of ${COLUMN_TYPES.join(",")}`;
      if (type === "") this.#errors.push(required(`${field}.type`, types));
      else if (!COLUMN_TYPES.includes(type!)) this.#errors.push(invalid(`${field}.type`, type, types));
      if (format !== "" && !COLUMN_FORMATS.includes(format!)) {
        this.#errors.push(invalid(`${field}.format`, format, `must be one of ${COLUMN_FORMATS.join(",")}`));
      }
      if (text === "") this.#errors.push(required(`${field}.JSONPath`));
      else if (!text!.startsWith(".")) {
        this.#errors.push(invalid(`${field}.JSONPath`, text, "must be a simple json path starting with ."));
      }
    });
  }

  #selectable(version: JsonObject, schema: SchemaProps | undefined, path: string): void {
    const fields = objectsIn(version, "selectableFields");
    if (fields.length === 0) return;
    if (schema === undefined) {
      const text =
        path === "spec.selectableFields"
          ? "may only be set when validations.schema is included"
          : "may only be set when `version.schema.openAPIV3Schema` is not included";
      this.#errors.push(invalid(path, "", text));
      return;
    }
    const seen = new Set<string>();
    fields.forEach((one, i) => {
      const field = `${path}[${i}].jsonPath`;
      const text = stringIn(one, "jsonPath");
      if (text === "") {
        this.#errors.push(required(field));
        return;
      }
      try {
        const found = findField(text, schema, false);
        if (/^metadata\b/.test(found.path)) {
          this.#errors.push(invalid(field, text, "must not point to fields in metadata"));
        }
        if (!SELECTABLE_TYPES.has(found.schema?.type ?? "")) {
          const types = "must point to a field of type string, boolean or integer.";
          this.#errors.push(
            invalid(field, text, `${types} Enum string fields and strings with formats are allowed.`),
          );
        }
        if (seen.has(found.path)) this.#errors.push({ type: "Duplicate", field, value: text, detail: "" });
        seen.add(found.path);
      } catch (error) {
        this.#errors.push(invalid(field, text, `is an invalid path: ${(error as Error).message}`));
      }
    });
    if (seen.size > SELECTABLE_MAX) this.#errors.push(tooMany(path, seen.size, SELECTABLE_MAX));
  }
}

/** The schema of a version. */
export function schemaOf(version: JsonObject): SchemaProps | undefined {
  return (objectIn(version, "schema").openAPIV3Schema ?? undefined) as SchemaProps | undefined;
}

/** Legacy CRDs may remain without a schema. */
function hasNoSchema(spec: JsonObject | undefined): boolean {
  return spec !== undefined && objectsIn(spec, "versions").some((version) => schemaOf(version) === undefined);
}

function warningErrors({ deprecated, deprecationWarning: text }: JsonObject): string[] {
  if (text === undefined || text === null) return [];
  if (deprecated !== true) return ["can only be set for deprecated versions"];
  const errors: string[] = [];
  const warning = String(text);
  if (Buffer.byteLength(warning) > WARNING_MAX) errors.push(`must be <= ${WARNING_MAX} characters long`);
  if (warning === "") errors.push("must not be an empty string");
  const odd = [...warning].findIndex((char) => !/[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.test(char));
  if (odd >= 0) {
    const at = Buffer.byteLength([...warning].slice(0, odd).join(""));
    const found = `non-printable character found at index ${at}`;
    errors.push(`must only contain printable UTF-8 characters; ${found}`);
  }
  return errors;
}

function immutableErrors(spec: JsonObject, current: KubernetesObject): FieldError[] {
  const errors: FieldError[] = [];
  const names = objectIn(spec, "names");
  const before = objectIn(current.spec, "names");
  const keep = (field: string, next: string, was: string): void => {
    if (next !== was) errors.push(invalid(field, next, IMMUTABLE));
  };
  if (hasCondition(current, "Established")) {
    keep("spec.scope", stringIn(spec, "scope"), stringIn(current.spec, "scope"));
    keep("spec.names.kind", stringIn(names, "kind"), stringIn(before, "kind"));
  }
  keep("spec.group", stringIn(spec, "group"), stringIn(current.spec, "group"));
  keep("spec.names.plural", stringIn(names, "plural"), stringIn(before, "plural"));
  return errors;
}

function storedVersionErrors({ spec, status }: KubernetesObject): FieldError[] {
  const field = "status.storedVersions";
  const stored = stringsIn(status, "storedVersions");
  if (stored.length === 0) return [invalid(field, null, "must have at least one stored version")];
  const unlisted = new Set(stored);
  const errors: FieldError[] = [];
  for (const version of objectsIn(spec, "versions")) {
    const name = stringIn(version, "name");
    if (!unlisted.delete(name) && version.storage === true) {
      errors.push(invalid(field, stored, `must have the storage version ${name}`));
    }
  }
  const missing = stored.flatMap((name, i) => {
    if (!unlisted.has(name)) return [];
    const stays =
      "must remain in spec.versions until a storage migration ensures no data remains persisted in";
    const text =
      `missing from spec.versions; ${name} was previously a storage version, and ${stays} ${name} ` +
      `and removes ${name} from status.storedVersions`;
    return [invalid(`${field}[${i}]`, name, text)];
  });
  return errors.concat(missing);
}
