/**
 * Parts of timestamps and durations: `getHours('Europe/Berlin')`. Without a zone a timestamp is read in
 * UTC.
 */

import { lookupTable } from "@quorate/base";
import { objectJson } from "@quorate/object";
import { CelError } from "../value/cel-error.ts";
import { intOf } from "../value/number.ts";
import type { Duration, Timestamp } from "../value/time.ts";
import { declare, type Implementation, type Overload } from "./declaration.ts";

const DAY_MS = 86_400_000;

/** Date parts by name; months, days of year and of month count from 0, except `getDate`. */
const PARTS: Readonly<Record<string, readonly [id: string, part: (date: Date) => number]>> = lookupTable({
  getFullYear: ["year", (date) => date.getUTCFullYear()],
  getMonth: ["month", (date) => date.getUTCMonth()],
  getDayOfYear: ["day_of_year", dayOfYear],
  getDayOfMonth: ["day_of_month", (date) => date.getUTCDate() - 1],
  getDate: ["day_of_month_1_based", (date) => date.getUTCDate()],
  getDayOfWeek: ["day_of_week", (date) => date.getUTCDay()],
  getHours: ["hours", (date) => date.getUTCHours()],
  getMinutes: ["minutes", (date) => date.getUTCMinutes()],
  getSeconds: ["seconds", (date) => date.getUTCSeconds()],
});

const UNITS: Readonly<Record<string, readonly [id: string, nanos: bigint]>> = lookupTable({
  getHours: ["hours", 3_600_000_000_000n],
  getMinutes: ["minutes", 60_000_000_000n],
  getSeconds: ["seconds", 1_000_000_000n],
  getMilliseconds: ["milliseconds", 1_000_000n],
});

function dayOfYear(date: Date): number {
  const newYear = new Date(date);
  newYear.setUTCMonth(0, 1);
  return Math.floor((date.getTime() - newYear.getTime()) / DAY_MS);
}

/** A time zone's UTC offset at an instant, in seconds. */
function offsetOf(zone: string, { seconds }: Timestamp): number | CelError {
  const colon = zone.indexOf(":");
  if (colon < 0) return namedOffset(zone, seconds);
  const [hours, minutes] = [zone.slice(0, colon), zone.slice(colon + 1)];
  for (const text of [hours, minutes]) {
    if (!/^[+-]?\d+$/.test(text)) {
      return new CelError(`strconv.Atoi: parsing ${objectJson(text)}: invalid syntax`);
    }
  }
  if (Number(minutes) > 59 || Number(minutes) < 0) {
    return new CelError(`timezone offset minutes out of range [0, 59]: ${zone}`);
  }
  return (Number(hours) * 60 + Number(minutes) * (zone.startsWith("-") ? -1 : 1)) * 60;
}

/** Bound: formats are expensive to create, so they are cached; there are only some hundred zones. */
const formats = new Map<string, Intl.DateTimeFormat>();

function namedOffset(zone: string, seconds: number): number | CelError {
  if (zone === "" || zone === "UTC") return 0;
  let format = formats.get(zone);
  if (!format) {
    try {
      format = new Intl.DateTimeFormat("en-US", { timeZone: zone, timeZoneName: "longOffset" });
    } catch {
      return new CelError(`unknown time zone ${zone}`);
    }
    formats.set(zone, format);
  }
  const text = format.formatToParts(seconds * 1000).find(({ type }) => type === "timeZoneName")!.value;
  const [, sign, hours = "0", minutes = "0", rest = "0"] =
    /GMT([+-])?(\d+)?:?(\d+)?:?(\d+)?/.exec(text) ?? [];
  return (Number(hours) * 3600 + Number(minutes) * 60 + Number(rest)) * (sign === "-" ? -1 : 1);
}

function ofTimestamps(): Overload[] {
  return Object.entries(PARTS).flatMap(([name, [id, part]]) => {
    const inZone: Implementation = (time: Timestamp, zone: string) => {
      const offset = offsetOf(zone, time);
      return typeof offset === "number" ? part(new Date((time.seconds + offset) * 1000)) : offset;
    };
    return declare({
      [`timestamp_to_${id}: (timestamp).${name}() -> int`]: (time: Timestamp) =>
        part(new Date(time.seconds * 1000)),
      [`timestamp_to_${id}_with_tz: (timestamp).${name}(string) -> int`]: inZone,
    });
  });
}

function ofDurations(): Overload[] {
  return Object.entries(UNITS).flatMap(([name, [id, unit]]) =>
    declare({
      [`duration_to_${id}: (duration).${name}() -> int`]: ({ nanos }: Duration) => intOf(nanos / unit),
    }),
  );
}

const milliseconds = ({ nanos }: Timestamp) => Math.floor(nanos / 1e6);

/** `getFullYear`, `getHours` and the like. */
export const CALENDAR = [
  ...ofTimestamps(),
  ...declare({
    "timestamp_to_milliseconds: (timestamp).getMilliseconds() -> int": milliseconds,
    "timestamp_to_milliseconds_with_tz: (timestamp).getMilliseconds(string) -> int": milliseconds,
  }),
  ...ofDurations(),
];
