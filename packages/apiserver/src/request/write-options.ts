/**
 * CreateOptions, UpdateOptions and PatchOptions from the query, checked as kube-apiserver does: a 422 of the
 * options' kind that lists everything wrong with them.
 */
import {
  type FieldError,
  forbidden,
  invalidObject,
  type JsonObject,
  notSupported,
  required,
} from "@quorate/object";
import { validateManager } from "@quorate/schema";
import type { RequestQuery } from "./request-query.ts";

/** How unknown and duplicate fields are handled: ignored, a warning, or a 400. */
export type FieldValidation = "Ignore" | "Warn" | "Strict";
/** The kinds of options that writes have; errors name them. */
export type OptionsKind = "CreateOptions" | "UpdateOptions" | "PatchOptions";

/** The parsed options of a write. */
export interface WriteOptions {
  readonly dryRun: boolean;
  readonly fieldManager: string;
  readonly fieldValidation: FieldValidation;
  /** Of a server-side apply. */
  readonly isApply: boolean;
  /** Only for server-side apply: takes ownership of conflicting fields. */
  readonly force: boolean;
  /** The options as the client gave them, for admission. */
  readonly given: JsonObject;
}

const NO_OPTIONS: WriteOptions = {
  dryRun: false,
  fieldManager: "",
  fieldValidation: "Warn",
  isApply: false,
  force: false,
  given: {},
};
const VALIDATIONS = ["", "Ignore", "Strict", "Warn"];

/** Throws a 422 that lists everything wrong with the options. `isApply`: of a server-side apply. */
export function parseWriteOptions(query: RequestQuery, kind: OptionsKind, isApply = false): WriteOptions {
  if (query.text === "" && !isApply) return NO_OPTIONS;
  const errors: FieldError[] = [];
  const fieldManager = query.text1("fieldManager");
  if (isApply) {
    if (fieldManager === "") errors.push(required("fieldManager", "is required for apply patch"));
  } else if (kind === "PatchOptions" && query.has("force")) {
    errors.push(forbidden("force", "may not be specified for non-apply patch"));
  }
  validateManager(fieldManager, "fieldManager", errors);
  const dryRun = query.all("dryRun");
  checkDryRun(dryRun, errors);
  const validation = query.text1("fieldValidation");
  if (!VALIDATIONS.includes(validation)) {
    errors.push(notSupported("fieldValidation", validation, VALIDATIONS));
  }
  if (errors.length > 0) throw invalidObject({ group: "meta.k8s.io", kind }, "", errors);
  return {
    dryRun: dryRun.length > 0,
    fieldManager,
    fieldValidation: validation === "" ? "Warn" : (validation as FieldValidation),
    isApply,
    force: isApply && query.isTrue("force"),
    given: {
      ...(dryRun.length > 0 && { dryRun }),
      ...(fieldManager !== "" && { fieldManager }),
      ...(validation !== "" && { fieldValidation: validation }),
    },
  };
}

/** "All" is the only valid dryRun value. */
export function checkDryRun(dryRun: readonly string[], errors: FieldError[]): void {
  if (dryRun.some((stage) => stage !== "All")) errors.push(notSupported("dryRun", dryRun, ["All"]));
}
