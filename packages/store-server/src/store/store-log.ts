/**
 * A store's logger, in etcd's format: JSON with level, ts, caller, msg and fields in that order, on stderr by
 * default. Lines are written synchronously, so that none is lost on exit.
 */
import { CodedError, escapeControlCharacters } from "@quorate/base";
import { LogDestination } from "@quorate/host/log-destination";

/** etcd's log levels, in ascending severity. */
export const LOG_LEVELS = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"] as const;

/** A level of the log. */
export type LogLevel = (typeof LOG_LEVELS)[number];

/** Fields of a line; `caller` says where it comes from. */
export type LogFields = Readonly<Record<string, unknown>>;

/** How lines are written, and where. */
export interface StoreLogOptions {
  readonly level: LogLevel;
  readonly format: "json" | "console";
  /** "default", "stderr", "stdout", "systemd/journal", or paths. */
  readonly outputs: readonly string[];
}

/** Writes lines. */
export class StoreLog {
  readonly #minimum: number;
  readonly #format: "json" | "console";
  readonly #sinks: readonly LogDestination[];

  constructor(options: StoreLogOptions) {
    this.#minimum = LOG_LEVELS.indexOf(options.level);
    this.#format = options.format;
    this.#sinks = options.outputs.includes("/dev/null")
      ? []
      : options.outputs.map((output) => this.#open(output));
  }

  debug(message: string, fields?: LogFields): void {
    this.#line("debug", message, fields);
  }

  info(message: string, fields?: LogFields): void {
    this.#line("info", message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    this.#line("warn", message, fields);
  }

  error(message: string, fields?: LogFields): void {
    this.#line("error", message, fields);
  }

  /** Logs a fatal error; the caller exits. */
  fatal(message: string, fields?: LogFields): void {
    this.#line("fatal", message, fields);
  }

  #open(output: string): LogDestination {
    const message = "lines that could not be written were dropped";
    return openSink(output, (lines) => this.warn(message, { output, lines }));
  }

  #line(level: LogLevel, message: string, fields: LogFields = {}): void {
    if (LOG_LEVELS.indexOf(level) < this.#minimum) return;
    const now = new Date().toISOString().replace("Z", "000Z");
    const { caller = "quorate/store", ...rest } = fields;
    const line =
      this.#format === "json"
        ? JSON.stringify({ level, ts: now, caller, msg: message, ...rest }, plain)
        : [now, level, caller, escapeControlCharacters(message), JSON.stringify(rest, plain)].join("\t");
    for (const sink of this.#sinks) sink.write(`${escapeControlCharacters(line, "json")}\n`);
  }
}

/** Formats IDs as etcd does, and errors as their message. */
function plain(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return value.toString(16);
  return value instanceof Error ? value.message : value;
}

function openSink(output: string, dropped: (lines: number) => void): LogDestination {
  const target =
    output === "stdout" ? 1 : ["default", "stderr", "systemd/journal"].includes(output) ? 2 : output;
  try {
    return new LogDestination(target, dropped);
  } catch (error) {
    throw new CodedError(
      "BAD_FLAGS",
      `--log-outputs: ${output} can't be opened: ${(error as Error).message}`,
    );
  }
}
