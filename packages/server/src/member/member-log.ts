/** The log of a member on stdout, by pino: JSON lines for machines, readable ones at a terminal. */
import { isatty } from "node:tty";
import { escapeControlCharacters, type Log } from "@quorate/base";
import { LogDestination } from "@quorate/host/log-destination";
import { type Logger, pino } from "pino";
import { readableLine } from "./log-line.ts";

export type { Logger } from "pino";

/** As `--logging-format` names them. */
export type LogFormat = "json" | "text";

const STDOUT = 1;
/** From kube-apiserver's verbosity 4 on, its lines are what others call debug. */
const DEBUG_VERBOSITY = 4;

/** The log level that a value of `-v` stands for. */
export function levelOfVerbosity(verbosity: number): string {
  return verbosity >= DEBUG_VERBOSITY ? "debug" : "info";
}

/** `level` as etcd names it; `format` is readable at a terminal and JSON elsewhere where absent. */
export function openLog(level: string, member: string, format?: LogFormat): Logger {
  const isTerminal = isatty(STDOUT);
  const isReadable = (format ?? (isTerminal ? "text" : "json")) === "text";
  const destination = new LogDestination(STDOUT, (lines) =>
    log.warn({ lines }, "lines that could not be written were dropped"),
  );
  const write = (line: string) =>
    destination.write(
      isReadable ? `${readableLine(line.trimEnd(), isTerminal)}\n` : escapeControlCharacters(line, "json"),
    );
  const log = pino(
    {
      level,
      base: { member },
      messageKey: "msg",
      timestamp: () => `,"ts":"${new Date().toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write },
  );
  return log;
}

/** The logger as the `Log` that the other packages take. */
export function asLog(logger: Logger): Log {
  return (level, message, fields) => logger[level](fields ?? {}, message);
}
