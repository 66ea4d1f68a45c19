/** The PodSecurityConfiguration: default levels for namespaces without labels, and exemptions. */
import { CodedError, lookupTable } from "@quorate/base";
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  duplicate,
  type FieldError,
  hasField,
  invalid,
  type JsonObject,
  objectIn,
  stringIn,
  stringsIn,
  textOf,
} from "@quorate/object";
import {
  LEVEL_FAULT,
  type LevelVersion,
  parseLevel,
  parseMinor,
  type SecurityMode,
  type SecurityPolicy,
  VERSION_FAULT,
} from "./security-policy.ts";

/** Validated and defaulted. */
export interface PodSecurityConfiguration {
  readonly defaults: SecurityPolicy;
  readonly exemptions: {
    readonly namespaces: readonly string[];
    readonly usernames: readonly string[];
    readonly runtimeClasses: readonly string[];
  };
}

const LOOSE: LevelVersion = { level: "privileged", minor: Number.POSITIVE_INFINITY };

/** Namespaces without labels are `privileged`. */
export const DEFAULT_POD_SECURITY: PodSecurityConfiguration = {
  defaults: { enforce: LOOSE, audit: LOOSE, warn: LOOSE },
  exemptions: { namespaces: [], usernames: [], runtimeClasses: [] },
};

const VERSIONS = ["v1", "v1beta1", "v1alpha1"].map(
  (version) => `pod-security.admission.config.k8s.io/${version}`,
);
const FIELDS: Readonly<Record<string, readonly string[]>> = lookupTable({
  "": ["kind", "apiVersion", "defaults", "exemptions"],
  defaults: ["enforce", "audit", "warn"].flatMap((mode) => [mode, `${mode}-version`]),
  exemptions: ["namespaces", "usernames", "runtimeClasses"],
});

/** Throws CodedError `BadPodSecurity` that names every invalid field. */
export function readPodSecurity(given: JsonObject): PodSecurityConfiguration {
  const { kind, apiVersion } = given;
  if (kind !== "PodSecurityConfiguration" || !VERSIONS.includes(String(apiVersion))) {
    const wanted = `PodSecurityConfiguration of ${VERSIONS[0]}`;
    throw invalidConfiguration([`expected a ${wanted}, got kind "${kind ?? ""}" of "${apiVersion ?? ""}"`]);
  }
  const faults = shapeFaults(given);
  if (faults.length > 0) throw invalidConfiguration(faults);
  const errors: FieldError[] = [];
  const defaults = objectIn(given, "defaults");
  const exemptions = objectIn(given, "exemptions");
  const of = (mode: SecurityMode): LevelVersion => {
    const read = <T>(
      key: string,
      fallback: string,
      parse: (text: string) => T | undefined,
      fault: string,
    ) => {
      const text = stringIn(defaults, key) || fallback;
      const value = parse(text);
      if (value === undefined) errors.push(invalid(`defaults.${key}`, text, fault));
      return value;
    };
    return {
      level: read(mode, "privileged", parseLevel, LEVEL_FAULT) ?? LOOSE.level,
      minor: read(`${mode}-version`, "latest", parseMinor, VERSION_FAULT) ?? LOOSE.minor,
    };
  };
  const list = (key: string, check: (text: string) => string[]): readonly string[] => {
    const texts = stringsIn(exemptions, key);
    texts.forEach((text, index) => {
      const field = `exemptions.${key}[${index}]`;
      const found = check(text);
      if (found.length > 0) errors.push(invalid(field, text, found.join(", ")));
      else if (texts.indexOf(text) < index) errors.push(duplicate(field, text));
    });
    return texts;
  };
  const configuration = {
    defaults: { enforce: of("enforce"), warn: of("warn"), audit: of("audit") },
    exemptions: {
      namespaces: list("namespaces", checkDns1123Label),
      runtimeClasses: list("runtimeClasses", checkDns1123Subdomain),
      usernames: list("usernames", (name) => (name === "" ? ["username must not be empty"] : [])),
    },
  };
  if (errors.length > 0) throw invalidConfiguration(errors.map(textOf));
  return configuration;
}

/** Unknown fields, and values of the wrong type. */
function shapeFaults(given: JsonObject): string[] {
  const faults: string[] = [];
  for (const [part, known] of Object.entries(FIELDS)) {
    const value = part === "" ? given : (given[part] ?? {});
    if (typeof value !== "object" || Array.isArray(value)) {
      faults.push(`${part}: must be an object`);
      continue;
    }
    const prefix = part === "" ? "" : `${part}.`;
    for (const key of Object.keys(value)) {
      if (!known.includes(key)) faults.push(`unknown field "${prefix}${key}"`);
      else if (part === "defaults" && hasField(value, key) && typeof value[key] !== "string") {
        faults.push(`${prefix}${key}: must be a string`);
      } else if (part === "exemptions" && hasField(value, key) && !isTexts(value[key])) {
        faults.push(`${prefix}${key}: must be a list of strings`);
      }
    }
  }
  return faults;
}

function isTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function invalidConfiguration(faults: readonly string[]): CodedError {
  return new CodedError("BadPodSecurity", `configuration of PodSecurity: ${faults.join("; ")}`);
}
