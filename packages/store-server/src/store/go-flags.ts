/**
 * Flags as Go programs read them, since that is how etcd's users and scripts write them: one dash or two,
 * `-name value` or `-name=value`, a boolean without a value means true, parsing ends at the first argument
 * that is no flag.
 */

import { CodedError, parseBool } from "@quorate/base";
import { parseDuration } from "@quorate/object/times";

/** The type of a flag's value. */
export type FlagKind = "text" | "bool" | "uint" | "int" | "duration" | "urls" | "list" | "ignored";

/** One flag. */
export interface FlagSpec {
  readonly kind: FlagKind;
  /** The default, as a string. */
  readonly initial: string;
  readonly description: string;
  /** The allowed values. */
  readonly choices?: readonly string[];
}

/** The flags that were set, and the remaining arguments. */
export interface ParsedFlags {
  readonly given: ReadonlyMap<string, string>;
  readonly rest: readonly string[];
  readonly helpRequested: boolean;
}

/** Parses a duration like "1h30m" or "100ms" to milliseconds; undefined if invalid. */
export function parseDurationMs(text: string): number | undefined {
  const ns = parseDuration(text);
  return Number.isNaN(ns) ? undefined : ns / 1e6;
}

/** Why a value is invalid for its type; undefined if it is valid. */
export function valueProblem(kind: FlagKind, text: string): string | undefined {
  switch (kind) {
    case "bool":
      return parseBool(text) === undefined ? "parse error" : undefined;
    case "uint":
      return /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? undefined : "parse error";
    case "int":
      return /^[+-]?\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? undefined : "parse error";
    case "duration":
      return parseDurationMs(text) === undefined ? "parse error" : undefined;
    case "urls":
      return text === "" || text === "*" ? undefined : urlsProblem(text);
    default:
      return undefined;
  }
}

function urlsProblem(text: string): string | undefined {
  for (const part of text.split(",").map((one) => one.trim())) {
    const match = /^([a-z]+):(.*)$/.exec(part);
    if (!match) return `parse "${part}": first path segment in URL cannot contain colon`;
    if (!["http", "https", "unix", "unixs"].includes(match[1]!)) {
      return `URL scheme must be http, https, unix, or unixs: ${part}`;
    }
    if (match[1]!.startsWith("unix")) continue;
    const url = URL.parse(part);
    if (!url || !/^https?:\/\/(?:[^/?#]*:\d+)\/?$/.test(part)) {
      if (url && /:\d+\//.test(part)) return `URL must not contain a path: ${part}`;
      return `URL address does not have the form "host:port": ${part}`;
    }
  }
  return undefined;
}

function choiceProblem({ choices }: FlagSpec, text: string): string | undefined {
  if (!choices || choices.includes(text)) return undefined;
  return `invalid value ${JSON.stringify(text)}: give one of ${choices.join(", ")}`;
}

function refused(message: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", message);
}

/** Reads the arguments. Throws BAD_FLAGS with Go's message for what can't be read. */
export function parseGoFlags(
  args: readonly string[],
  specs: Readonly<Record<string, FlagSpec>>,
): ParsedFlags {
  const given = new Map<string, string>();
  let helpRequested = false;
  let at = 0;
  while (at < args.length) {
    const argument = args[at]!;
    if (!argument.startsWith("-") || argument === "-") break;
    at++;
    if (argument === "--") break;
    const text = argument.replace(/^--?/, "");
    if (text === "" || text.startsWith("-") || text.startsWith("=")) {
      throw refused(`bad flag syntax: ${argument}`);
    }
    const equals = text.indexOf("=");
    const name = equals < 0 ? text : text.slice(0, equals);
    const spec = Object.hasOwn(specs, name) ? specs[name] : undefined;
    if (!spec) {
      if (name === "help" || name === "h") {
        helpRequested = true;
        continue;
      }
      throw refused(`flag provided but not defined: -${name}`);
    }
    let value = equals < 0 ? undefined : text.slice(equals + 1);
    if (value === undefined && spec.kind === "bool") value = "true";
    if (value === undefined) {
      if (at >= args.length) throw refused(`flag needs an argument: -${name}`);
      value = args[at++]!;
    }
    const problem = valueProblem(spec.kind, value) ?? choiceProblem(spec, value);
    if (problem !== undefined) {
      const what = spec.kind === "bool" ? "boolean value" : "value";
      const where = spec.kind === "bool" ? `for -${name}` : `for flag -${name}`;
      throw refused(`invalid ${what} ${JSON.stringify(value)} ${where}: ${problem}`);
    }
    given.set(name, value);
  }
  return { given, rest: args.slice(at), helpRequested };
}
