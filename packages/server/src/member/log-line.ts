/**
 * Formats a log line for people. A line that is not JSON (crash output) stays as it is.
 *
 *   {"level":"info","ts":"2026-01-01T10:20:30.456Z","member":"m1","port":6443,"msg":"ready to serve"}
 *   10:20:30.456 m1 ready to serve  port=6443
 */
import { styleText } from "node:util";
import { escapeControlCharacters, lookupTable } from "@quorate/base";

/** The fields that every line has. */
export interface LogRecord {
  readonly level: string;
  readonly ts: string;
  readonly member: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

const COLORS: Readonly<Record<string, "gray" | "yellow" | "red">> = lookupTable({
  debug: "gray",
  warn: "yellow",
  error: "red",
  fatal: "red",
});

/** Undefined for a line that is not a member's log record. */
export function parseLogLine(line: string): LogRecord | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    const record = JSON.parse(line) as Partial<LogRecord>;
    return typeof record.ts === "string" && typeof record.msg === "string"
      ? (record as LogRecord)
      : undefined;
  } catch {
    return undefined;
  }
}

function fieldText([name, value]: [string, unknown]): string {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return `${name}=${/[\s"=]/.test(text) && typeof value === "string" ? JSON.stringify(text) : text}`;
}

/** Without a line break at its end; `hasColor` marks warnings and errors. */
export function readableLine(line: string, hasColor: boolean): string {
  const record = parseLogLine(line);
  if (!record) return escapeControlCharacters(line);
  const { level, ts, member, msg, part: _part, ...fields } = record;
  const time = new Date(ts);
  const clock = Number.isNaN(time.getTime())
    ? ts
    : `${time.toTimeString().slice(0, 8)}.${ts.slice(20, 23).padEnd(3, "0")}`;
  const color = COLORS[level];
  const mark = level === "info" ? "" : `${level.toUpperCase()} `;
  const text = escapeControlCharacters(mark + msg);
  const said = color && hasColor ? styleText(color, text, { validateStream: false }) : text;
  const more = escapeControlCharacters(Object.entries(fields).map(fieldText).join(" "));
  return `${escapeControlCharacters(`${clock} ${member}`)} ${said}${more === "" ? "" : `  ${more}`}`;
}
