/**
 * Formats any error as one line for the operator. Our errors already name the cause and the fix; system
 * errors get a fix here. Unexpected errors keep their source location.
 */
import { CodedError, escapeControlCharacters, hasCode } from "@quorate/base";

interface SystemError extends Error {
  readonly code?: string;
  readonly path?: string;
  readonly address?: string;
  readonly port?: number;
}

function systemLine(error: SystemError): string | undefined {
  const { code, path, address, port } = error;
  const at = path ?? (port === undefined ? "" : `${address ?? ""}:${port}`);
  switch (code) {
    case "EADDRINUSE":
      return `${at} is in use by another process: stop that process, or choose another port`;
    case "EADDRNOTAVAIL":
      return `${at} can't be listened on: this machine has no such address; choose one that it has`;
    case "EACCES":
    case "EPERM":
    case "EROFS":
      return `not permitted: ${at} (${code}): make it accessible for the user of this process, or choose another`;
    case "ENOSPC":
    case "EDQUOT":
      return `no space left for ${at}: free some space, then start again`;
    case "ENOENT":
      return `${at} does not exist: check the path`;
    case "ENOTDIR":
    case "EISDIR":
      return `${at} is not what it should be (${code}): check the path`;
    default:
      return undefined;
  }
}

/** One line, without a stack trace for expected errors. */
export function failureLine(error: unknown): string {
  if (error instanceof CodedError) return oneLine(error.message);
  if (!(error instanceof Error)) return oneLine(String(error));
  const place = error.stack?.split("\n").find((line) => line.trimStart().startsWith("at "));
  return oneLine(systemLine(error) ?? `${error.message}${place ? ` (${place.trim()})` : ""}`);
}

/** 2 for invalid flags, after which a service manager need not restart; otherwise 1. */
export function exitCodeOf(error: unknown): number {
  return hasCode(error, "BAD_FLAGS") ? 2 : 1;
}

function oneLine(text: string): string {
  const lines = text.split("\n").map((line) => line.trim());
  return escapeControlCharacters(lines.filter((line) => line !== "").join(" "));
}
