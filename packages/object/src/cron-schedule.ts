/** Parses CronJob schedules, with the error messages of robfig/cron, which kube-apiserver uses. */

import { lookupTable } from "@quorate/base";
import { goQuote } from "./go-quote.ts";
import { ownField } from "./set-own.ts";
import { parseDuration } from "./times.ts";

interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly names?: Readonly<Record<string, number>>;
}

function named(first: number, names: string): Readonly<Record<string, number>> {
  return Object.fromEntries(names.split(" ").map((name, index) => [name, index + first]));
}

const FIELDS: readonly Bounds[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: named(1, "jan feb mar apr may jun jul aug sep oct nov dec") },
  { min: 0, max: 6, names: named(0, "sun mon tue wed thu fri sat") },
];
const DESCRIPTORS: Readonly<Record<string, string>> = lookupTable({
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
});

/** An `@every` interval, or the values of minute, hour, day of month, month and day of week. */
export type CronSchedule =
  | { readonly everyNanos: number }
  | {
      readonly fields: readonly (readonly number[])[];
      /** Both day of month and day of week are restricted, so either may match. */
      readonly isEitherDay: boolean;
    };

/** Five fields or a descriptor; returns the error message if the schedule is invalid. */
export function parseCronSchedule(schedule: string): CronSchedule | string {
  if (schedule === "") return "empty spec string";
  if (schedule.startsWith("@")) return parseDescriptor(schedule);
  const texts = schedule.split(/\s+/).filter((field) => field !== "");
  if (texts.length !== FIELDS.length) {
    return `expected exactly 5 fields, found ${texts.length}: [${texts.join(" ")}]`;
  }
  const fields: number[][] = [];
  for (const [index, field] of texts.entries()) {
    const values = new Set<number>();
    for (const part of field.split(",").filter((item) => item !== "")) {
      const error = addRange(values, part, FIELDS[index]!);
      if (error) return error;
    }
    fields.push([...values]);
  }
  return { fields, isEitherDay: !/^[*?]/.test(texts[2]!) && !/^[*?]/.test(texts[4]!) };
}

function parseDescriptor(schedule: string): CronSchedule | string {
  const fields = DESCRIPTORS[schedule];
  if (fields !== undefined) return parseCronSchedule(fields);
  if (!schedule.startsWith("@every ")) return `unrecognized descriptor: ${schedule}`;
  const duration = schedule.slice("@every ".length);
  const everyNanos = parseDuration(duration);
  if (!Number.isNaN(everyNanos)) return { everyNanos };
  return `failed to parse duration ${schedule}: time: invalid duration ${goQuote(duration)}`;
}

function addRange(values: Set<number>, text: string, bounds: Bounds): string | undefined {
  const [range = "", step, ...more] = text.split("/");
  const [low = "", high, ...hyphens] = range.split("-");
  let start = bounds.min;
  let end = bounds.max;
  if (low !== "*" && low !== "?") {
    const first = parseValue(low, bounds);
    if (typeof first === "string") return first;
    const last = high === undefined ? first : parseValue(high, bounds);
    if (typeof last === "string") return last;
    if (hyphens.length > 0) return `too many hyphens: ${text}`;
    start = first;
    end = last;
  }
  if (more.length > 0) return `too many slashes: ${text}`;
  const width = step === undefined ? 1 : parseNumber(step);
  if (typeof width === "string") return width;
  if (step !== undefined && high === undefined) end = bounds.max;
  if (start < bounds.min) return `beginning of range (${start}) below minimum (${bounds.min}): ${text}`;
  if (end > bounds.max) return `end of range (${end}) above maximum (${bounds.max}): ${text}`;
  if (start > end) return `beginning of range (${start}) beyond end of range (${end}): ${text}`;
  if (width === 0) return `step of range should be a positive number: ${text}`;
  for (let value = start; value <= end; value += width) values.add(value);
  return undefined;
}

function parseValue(text: string, bounds: Bounds): number | string {
  return ownField(bounds.names, text.toLowerCase()) ?? parseNumber(text);
}

function parseNumber(text: string): number | string {
  if (!/^[+-]?[0-9]+$/.test(text)) {
    return `failed to parse int from ${text}: strconv.Atoi: parsing ${goQuote(text)}: invalid syntax`;
  }
  const value = Number(text);
  return value < 0 ? `negative number (${value}) not allowed: ${text}` : value;
}
