/** Validation of the annotations of pods and pod templates that stand for fields. */
import { goJsonError, goQuote, isObject, ownField, parseJson } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { PodTemplateSpec, SeccompProfile, Toleration } from "@quorate/schema/api/core/v1";
import { APPARMOR_PREFIX, LOCALHOST, MIRROR, POD_SECCOMP, SECCOMP_PREFIX } from "../annotations.ts";
import { forEachContainer } from "../containers.ts";
import { checkDescendingPath } from "./files.ts";
import type { PodOptions } from "./options.ts";
import { allowsComparison, validateTolerations } from "./tolerations.ts";

const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const TOLERATIONS = "scheduler.alpha.kubernetes.io/tolerations";
const SECCOMP_DEFAULTS = ["runtime/default", "docker/default"];
const APPARMOR_DEFAULTS = ["runtime/default"];

function hasValidCost(pod: PodTemplateSpec | undefined): boolean {
  const cost = ownField(pod?.metadata.annotations, DELETION_COST) ?? "0";
  return /^(?:0|[-1-9][0-9]*)$/.test(cost) && Number(cost) >= -(2 ** 31) && Number(cost) < 2 ** 31;
}

/** `field` is the path of the annotations. */
export function validatePodAnnotations(
  pod: PodTemplateSpec,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  const { annotations } = pod.metadata;
  if (annotations === undefined) return;
  if (annotations[MIRROR] !== undefined && !pod.spec.nodeName) {
    errors.invalid(
      `${field}[${MIRROR}]`,
      annotations[MIRROR],
      "must set spec.nodeName if mirror pod annotation is set",
    );
  }
  if (annotations[TOLERATIONS]) {
    const tolerations = parseTolerations(annotations[TOLERATIONS]);
    if (typeof tolerations === "string") errors.invalid(field, TOLERATIONS, tolerations);
    else validateTolerations(tolerations, `${field}.${TOLERATIONS}`, errors, allowsComparison(options));
  }
  if (!hasValidCost(pod) && options.gates.isEnabled("PodDeletionCost") && hasValidCost(options.old)) {
    errors.invalid(`${field}[${DELETION_COST}]`, annotations[DELETION_COST], "must be a 32bit integer");
  }
  const keys = Object.keys(annotations);
  for (const key of [POD_SECCOMP, ...keys.filter((key) => key.startsWith(SECCOMP_PREFIX))]) {
    const profile = annotations[key];
    if (profile === undefined || profile === "unconfined" || SECCOMP_DEFAULTS.includes(profile)) continue;
    const at = `${field}.${key}`;
    if (profile.startsWith(LOCALHOST))
      errors.string(at, profile.slice(LOCALHOST.length), checkDescendingPath);
    else errors.invalid(at, profile, "must be a valid seccomp profile");
  }
  const appArmorKeys = keys.filter((key) => key.startsWith(APPARMOR_PREFIX));
  if (appArmorKeys.length === 0) return;
  const names = new Set<string>();
  forEachContainer(pod.spec, "", ({ name }) => names.add(name));
  for (const key of appArmorKeys) {
    const [name, profile] = [key.slice(APPARMOR_PREFIX.length), annotations[key]!];
    if (!names.has(name)) errors.invalid(`${field}[${key}]`, name, "container not found");
    if (["", "unconfined", ...APPARMOR_DEFAULTS].includes(profile) || profile.startsWith(LOCALHOST)) continue;
    errors.invalid(`${field}[${key}]`, profile, `invalid AppArmor profile name: ${goQuote(profile)}`);
  }
}

/** By lower-case name, as Go's decoder matches them: the field, its Go name and its Go type. */
const TOLERATION_FIELDS: ReadonlyMap<string, readonly [keyof Toleration, string, string]> = new Map([
  ["key", ["key", "Key", "string"]],
  ["operator", ["operator", "Operator", "core.TolerationOperator"]],
  ["value", ["value", "Value", "string"]],
  ["effect", ["effect", "Effect", "core.TaintEffect"]],
  ["tolerationseconds", ["tolerationSeconds", "TolerationSeconds", "int64"]],
]);

function wrongType(value: unknown, target: string): string {
  const kind = Array.isArray(value) ? "array" : typeof value;
  return `json: cannot unmarshal ${kind === "boolean" ? "bool" : kind} into Go ${target}`;
}

/** The tolerations in the JSON of an annotation, or the error of Go's decoder. */
function parseTolerations(text: string): Toleration[] | string {
  let list: unknown;
  try {
    list = parseJson(text) ?? [];
  } catch {
    return goJsonError(text);
  }
  if (!Array.isArray(list)) return wrongType(list, "value of type []core.Toleration");
  const tolerations: Toleration[] = [];
  for (const item of list) {
    if (item !== null && !isObject(item)) return wrongType(item, "value of type core.Toleration");
    const toleration: Toleration = {};
    for (const [name, value] of Object.entries(item ?? {})) {
      const [key, goName, goType] = TOLERATION_FIELDS.get(name.toLowerCase()) ?? [];
      if (key === undefined || value === null) continue;
      if (
        goType === "int64"
          ? !(Number.isInteger(value) || typeof value === "bigint")
          : typeof value !== "string"
      ) {
        return wrongType(value, `struct field Toleration.${goName} of type ${goType}`);
      }
      Object.assign(toleration, { [key]: value });
    }
    tolerations.push(toleration);
  }
  return tolerations;
}

/** Safety: the kubelet and the node authorizer trust that these annotations never change. */
export function validateAnnotationUpdates(
  next: PodTemplateSpec,
  current: PodTemplateSpec,
  errors: FieldErrors,
): void {
  const [now, before] = [next.metadata.annotations, current.metadata.annotations];
  const forbid = (key: string, verbs: string) => {
    const what = key === MIRROR ? "mirror pod annotation" : "AppArmor annotations";
    errors.forbidden(`metadata.annotations[${key}]`, `may not ${verbs} ${what}`);
  };
  for (const key in before) if (isFixed(key) && now?.[key] !== before[key]) forbid(key, "remove or update");
  for (const key in now) if (isFixed(key) && before?.[key] === undefined) forbid(key, "add");
}

function isFixed(key: string): boolean {
  return key === MIRROR || key.startsWith(APPARMOR_PREFIX);
}

/** Where an annotation and a field both name a seccomp or AppArmor profile, it is the same. */
export function validateProfilesMatch(
  { metadata, spec }: PodTemplateSpec,
  field: string,
  errors: FieldErrors,
): void {
  const { annotations } = metadata;
  if (annotations === undefined) return;
  const compare = (
    kind: "seccomp" | "apparmor",
    key: string,
    profile: SeccompProfile | undefined,
    at: string,
  ) => {
    const differing = profile && differenceOf(annotations[key], profile, kind);
    if (!differing) return;
    const path = `${at}.securityContext.${kind === "seccomp" ? "seccompProfile" : "appArmorProfile"}.${differing}`;
    errors.forbidden(
      path,
      `${kind} ${differing === "type" ? "type" : "profile"} in annotation and field must match`,
    );
  };
  compare("seccomp", POD_SECCOMP, spec.securityContext?.seccompProfile, field);
  forEachContainer(spec, field, ({ name, securityContext }, at) =>
    compare("seccomp", SECCOMP_PREFIX + name, securityContext?.seccompProfile, at),
  );
  if (spec.os?.name === "windows") return;
  forEachContainer(spec, field, ({ name, securityContext }, at) => {
    const profile = securityContext?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
    compare("apparmor", APPARMOR_PREFIX + name, profile, at);
  });
}

/** The field of the profile that contradicts the annotation, if one does. */
function differenceOf(
  annotation: string | undefined,
  { type, localhostProfile }: SeccompProfile,
  kind: "seccomp" | "apparmor",
): keyof SeccompProfile | undefined {
  if (annotation === undefined) return undefined;
  if (type === "Unconfined") return annotation === "unconfined" ? undefined : "type";
  if (type === "RuntimeDefault") {
    return (kind === "seccomp" ? SECCOMP_DEFAULTS : APPARMOR_DEFAULTS).includes(annotation)
      ? undefined
      : "type";
  }
  if (type !== "Localhost") return undefined;
  if (!annotation.startsWith(LOCALHOST)) return "type";
  return annotation.slice(LOCALHOST.length) === localhostProfile ? undefined : "localhostProfile";
}
