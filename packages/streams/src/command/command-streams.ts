/** What a command in a container is connected to, whichever protocol carries it. */
import type { Readable, Writable } from "node:stream";
import type { CommandStatus } from "./command-status.ts";
import type { TerminalSize } from "./terminal-size.ts";

/** Which streams there are. */
export interface CommandOptions {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/** The server's end: a command reads and writes here. */
export interface CommandStreams {
  readonly stdin: Readable | undefined;
  readonly stdout: Writable | undefined;
  readonly stderr: Writable | undefined;
  /** Called with each size that the client's terminal has; at most one listener. */
  onResize(listener: (size: TerminalSize) => void): void;
  /** Sends the exit status; resolves when all output is flushed and the connection is ended. */
  finish(status: CommandStatus): Promise<void>;
  /** Resolves when the client is gone, or after `finish`. */
  readonly closed: Promise<void>;
}

/** The channels of a WebSocket. */
export const CHANNEL = { STDIN: 0, STDOUT: 1, STDERR: 2, ERROR: 3, RESIZE: 4 } as const;
/** The header with the type of a SPDY stream. */
export const STREAM_TYPE_HEADER = "streamtype";

/** Parses `stdin=1` and the like. A TTY has no separate stderr. Undefined if no stream is requested. */
export function readCommandOptions(query: URLSearchParams): CommandOptions | undefined {
  const has = (name: string): boolean => query.get(name) === "1" || query.get(name) === "true";
  const tty = has("tty");
  const options = { stdin: has("stdin"), stdout: has("stdout"), stderr: has("stderr") && !tty, tty };
  return options.stdin || options.stdout || options.stderr ? options : undefined;
}

/** Resolves when a stream has ended and is flushed, or is destroyed. */
export function ended(stream: Writable | undefined, last?: string): Promise<void> {
  if (stream === undefined || stream.destroyed || stream.writableFinished) return Promise.resolve();
  return new Promise((resolve) => {
    stream.once("finish", resolve);
    stream.once("close", resolve);
    if (last === undefined || last === "") stream.end();
    else stream.end(last);
  });
}
