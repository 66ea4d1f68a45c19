/**
 * --config-file: a YAML file with etcd's keys, which are the flag names, plus TLS settings in
 * `client-transport-security` and `peer-transport-security`. With a file, flags and environment are ignored.
 */
import { readFile } from "node:fs/promises";
import { CodedError, lookupTable, messageOf, textOfFile } from "@quorate/base";
import { yaml12Scalar, yamlScalar, yamlValues } from "@quorate/codec/yaml";
import { type FlagKind, valueProblem } from "./go-flags.ts";
import { STORE_FLAGS } from "./store-flags.ts";

/** The keys of a TLS section, and their flag names without the section's prefix. */
const SECURITY: Readonly<Record<string, string>> = lookupTable({
  "cert-file": "cert-file",
  "key-file": "key-file",
  "client-cert-file": "client-cert-file",
  "client-key-file": "client-key-file",
  "client-cert-auth": "client-cert-auth",
  "trusted-ca-file": "trusted-ca-file",
  "auto-tls": "auto-tls",
  "allowed-hostname": "cert-allowed-hostname",
  "allowed-cn": "cert-allowed-cn",
  "skip-client-san-verification": "skip-client-san-verification",
});

const DISCOVERY: Readonly<Record<string, string>> = lookupTable({
  "discovery-endpoints": "discovery-endpoints",
  "discovery-token": "discovery-token",
});

const TYPED: ReadonlySet<FlagKind> = new Set(["bool", "uint", "int", "duration"]);

/** Compat: etcd ignores the case of keys; of two that differ only in case, the last in byte order wins. */
function entriesOf(map: object): [key: string, value: unknown][] {
  return Object.entries(map)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => [key.toLowerCase(), value]);
}

function rejected(path: string, why: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", `--config-file ${path}: ${why}`);
}

/** A scalar or list as a flag value. Numeric durations are nanoseconds, as in Go. */
function textOf(value: unknown, kind: FlagKind): string | undefined {
  if (Array.isArray(value)) return value.map(String).join(",");
  // Compat: etcd reads YAML 1.1, where `yes` is true and `10_000` a number.
  if (typeof value === "string" && TYPED.has(kind)) {
    const resolved = yamlScalar(value);
    if (resolved !== null && typeof resolved !== "string") return textOf(resolved, kind);
  }
  if (typeof value === "number" && kind === "duration") return `${value}ns`;
  if (["string", "number", "boolean", "bigint"].includes(typeof value)) return String(value);
  return undefined;
}

/**
 * The flags that a file sets; `onUnknown` gets each key that is no setting, which etcd ignores too. Throws
 * BAD_FLAGS naming file, setting and what is wrong.
 */
export async function readConfigFile(
  path: string,
  onUnknown?: (key: string) => void,
): Promise<Map<string, string>> {
  let content: unknown;
  try {
    // A member may be named `y` or `n`.
    [content] = yamlValues(textOfFile(await readFile(path)), { scalar: yaml12Scalar });
  } catch (error) {
    throw rejected(path, messageOf(error));
  }
  const given = new Map<string, string>();
  if (content === null || content === undefined) return given;
  if (typeof content !== "object" || Array.isArray(content))
    throw rejected(path, "it must be a map of settings");
  const set = (name: string, value: unknown, label: string): void => {
    const spec = Object.hasOwn(STORE_FLAGS, name) ? STORE_FLAGS[name] : undefined;
    if (!spec) onUnknown?.(label);
    if (!spec || value === null || value === undefined) return;
    const text = textOf(value, spec.kind);
    if (text === undefined) throw rejected(path, `${label} must be one value`);
    if (text === "" && spec.kind !== "text") return;
    const problem = valueProblem(spec.kind, text);
    if (problem !== undefined)
      throw rejected(path, `${label}: invalid value ${JSON.stringify(text)}: ${problem}`);
    given.set(name, text);
  };
  for (const [name, value] of entriesOf(content)) {
    if (name === "client-transport-security" || name === "peer-transport-security") {
      readSection(path, name, value, set);
    } else if (name === "discovery-config") {
      for (const [key, part] of entriesOf((value ?? {}) as object)) {
        set(DISCOVERY[key] ?? "", part, `${name}.${key}`);
      }
    } else if (name === "discovery-fallback") {
      // Validated only as a flag: a file may hold any value here.
    } else if (name === "experimental-snapshot-catch-up-entries") {
      set("experimental-snapshot-catchup-entries", value, name);
    } else set(name, value, name);
  }
  return given;
}

function readSection(
  path: string,
  section: string,
  value: unknown,
  set: (name: string, value: unknown, label: string) => void,
): void {
  if (value === null || value === undefined) return;
  if (typeof value !== "object" || Array.isArray(value)) throw rejected(path, `invalid ${section}`);
  const isPeer = section.startsWith("peer");
  for (const [name, part] of entriesOf(value)) {
    const flag = SECURITY[name] ?? "";
    const own = flag.startsWith("cert-allowed") ? `client-${flag}` : flag;
    set(isPeer ? `peer-${flag}` : own, part, `${section}.${name}`);
  }
}
