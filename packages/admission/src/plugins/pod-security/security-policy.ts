/**
 * A namespace's Pod Security policy: a level and a version of the Pod Security Standards for each of three
 * modes (enforce, audit, warn), from its labels, else from the plugin's defaults.
 */
import { type FieldError, invalid } from "@quorate/object";

/** From the loosest to the strictest. */
const LEVELS = ["privileged", "baseline", "restricted"] as const;
/** One of the levels. */
export type SecurityLevel = (typeof LEVELS)[number];

/** A level as of a minor version of Kubernetes 1; Infinity is the latest. */
export interface LevelVersion {
  readonly level: SecurityLevel;
  readonly minor: number;
}

/** What happens to a pod that violates the level. */
export type SecurityMode = "enforce" | "audit" | "warn";

/** The level and version of each mode. */
export type SecurityPolicy = Readonly<Record<SecurityMode, LevelVersion>>;

const PREFIX = "pod-security.kubernetes.io/";
const MODES: readonly SecurityMode[] = ["enforce", "audit", "warn"];
const LATEST = Number.POSITIVE_INFINITY;

/** Undefined for a string that is no level. */
export function parseLevel(text: string): SecurityLevel | undefined {
  return LEVELS.find((level) => level === text);
}

/** Undefined for a string that is no version: `latest` or `v1.<minor>`. */
export function parseMinor(text: string): number | undefined {
  if (text === "latest") return LATEST;
  const minor = /^v1\.(\d|[1-9]\d{1,14})$/.exec(text)?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/** The error message for an invalid level. */
export const LEVEL_FAULT = `must be one of ${LEVELS.join(", ")}`;
/** The error message for an invalid version. */
export const VERSION_FAULT = 'must be "latest" or "v1.x"';

/** `restricted:latest`, as messages name it. */
export function levelText({ level, minor }: LevelVersion): string {
  return `${level}:${minor === LATEST ? "latest" : `v1.${minor}`}`;
}

/** Above 0 where `a` is stricter than `b`. */
export function compareLevels(a: SecurityLevel, b: SecurityLevel): number {
  return LEVELS.indexOf(a) - LEVELS.indexOf(b);
}

/** Whether level and version are equal. */
export function isSameLevel(a: LevelVersion, b: LevelVersion): boolean {
  return a.level === b.level && a.minor === b.minor;
}

/** Whether all modes are `privileged`. */
export function isFullyPrivileged(policy: SecurityPolicy): boolean {
  return MODES.every((mode) => policy[mode].level === "privileged");
}

/** A policy with what was wrong with the labels it came from. */
export interface LabelledPolicy {
  readonly policy: SecurityPolicy;
  readonly errors: readonly FieldError[];
}

/**
 * The policy of a namespace with these labels. Safety: an invalid level counts as `restricted` for enforce,
 * and as `privileged` for audit and warn.
 */
export function policyOfLabels(
  labels: Readonly<Record<string, string>>,
  defaults: SecurityPolicy,
): LabelledPolicy {
  const errors: FieldError[] = [];
  const read = <T>(name: string, parse: (text: string) => T | undefined, fault: string, wrong: T) => {
    const text = labels[`${PREFIX}${name}`];
    if (text === undefined) return undefined;
    const value = parse(text);
    if (value === undefined) errors.push(invalid(`metadata.labels[${PREFIX}${name}]`, text, fault));
    return value ?? wrong;
  };
  const of = (mode: SecurityMode): LevelVersion => ({
    level:
      read(mode, parseLevel, LEVEL_FAULT, mode === "enforce" ? "restricted" : "privileged") ??
      defaults[mode].level,
    minor: read(`${mode}-version`, parseMinor, VERSION_FAULT, LATEST) ?? defaults[mode].minor,
  });
  const policy = { enforce: of("enforce"), audit: of("audit"), warn: of("warn") };
  return { policy: { ...policy, warn: warnedOf(policy, labels) }, errors };
}

/** Without a warn label, the level of the enforce label is also used for warnings. */
function warnedOf({ enforce, warn }: SecurityPolicy, labels: Readonly<Record<string, string>>): LevelVersion {
  const isEnforced = parseLevel(labels[`${PREFIX}enforce`] ?? "") !== undefined;
  if (!isEnforced || labels[`${PREFIX}warn`] !== undefined) return warn;
  if (compareLevels(enforce.level, warn.level) <= 0) return warn;
  const hasVersion = labels[`${PREFIX}warn-version`] !== undefined;
  return { level: enforce.level, minor: hasVersion ? warn.minor : enforce.minor };
}

/** The ignored labels of an exempt namespace: `enforce=restricted:latest, warn=…`. */
export function labelledModes(policy: SecurityPolicy, labels: Readonly<Record<string, string>>): string {
  return MODES.filter((mode) => {
    const isLabelled = [mode, `${mode}-version`].some((name) => labels[`${PREFIX}${name}`] !== undefined);
    return isLabelled && policy[mode].level !== "privileged";
  })
    .map((mode) => `${mode}=${levelText(policy[mode])}`)
    .join(", ");
}

/** Whether two policies are equal in every mode. */
export function isSamePolicy(a: SecurityPolicy, b: SecurityPolicy): boolean {
  return MODES.every((mode) => {
    const isLoose = a[mode].level === "privileged" && b[mode].level === "privileged";
    return isLoose || isSameLevel(a[mode], b[mode]);
  });
}
