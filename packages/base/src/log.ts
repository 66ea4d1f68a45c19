/** The Log port: components report here what they did, what failed, and what no client can be sent. */

export type LogLevel = "debug" | "info" | "warn" | "error";

/** Logs one line and never throws; `fields` are for structured search. */
export type Log = (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** Discards all lines. */
export const silent: Log = () => {};
