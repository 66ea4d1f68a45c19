/** The most recent time of a cron schedule. Schedules are valid: the API server has validated them. */

import { lookupTable } from "@quorate/base";
import { parseDuration } from "@quorate/object";

const MINUTE_MS = 60_000;
/** Missed times older than this are ignored. */
const LOOK_BACK_MINUTES = 24 * 60;
const NANOS_PER_MS = 1e6;
const DESCRIPTORS: Readonly<Record<string, string>> = lookupTable({
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
});
const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const DAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/** The last time after `sinceMs` and not after `nowMs`; undefined if there was none. */
export function lastDueMs(
  schedule: string,
  timeZone: string,
  sinceMs: number,
  nowMs: number,
): number | undefined {
  if (schedule.startsWith("@every ")) {
    const everyMs = Math.max(parseDuration(schedule.slice("@every ".length)) / NANOS_PER_MS, 1_000);
    const times = Math.floor((nowMs - sinceMs) / everyMs);
    return times > 0 ? sinceMs + times * everyMs : undefined;
  }
  const fields = (DESCRIPTORS[schedule] ?? schedule).trim().split(/\s+/);
  const format = new Intl.DateTimeFormat("en-US", {
    hourCycle: "h23",
    minute: "numeric",
    hour: "numeric",
    day: "numeric",
    month: "numeric",
    weekday: "short",
    ...(timeZone !== "" && { timeZone }),
  });
  let atMs = Math.floor(nowMs / MINUTE_MS) * MINUTE_MS;
  for (let looks = 0; atMs > sinceMs && looks < LOOK_BACK_MINUTES; looks++, atMs -= MINUTE_MS) {
    const parts = Object.fromEntries(format.formatToParts(atMs).map(({ type, value }) => [type, value]));
    if (isDue(fields, parts)) return atMs;
  }
  return undefined;
}

function isDue(fields: readonly string[], parts: Readonly<Record<string, string>>): boolean {
  const [minute = "*", hour = "*", day = "*", month = "*", weekday = "*"] = fields;
  const names = weekday.toLowerCase().replace(/[a-z]{3}/g, (name) => String(DAYS.indexOf(name)));
  const months = month.toLowerCase().replace(/[a-z]{3}/g, (name) => String(MONTHS.indexOf(name) + 1));
  const isDay = matches(day, Number(parts["day"]), 1);
  const isWeekday = matches(names, DAYS.indexOf(parts["weekday"]!.toLowerCase()), 0);
  // Compat: if both day of month and day of week are restricted, either may match.
  const isFree = /^[*?]/.test(day) || /^[*?]/.test(weekday);
  return (
    matches(minute, Number(parts["minute"]), 0) &&
    matches(hour, Number(parts["hour"]), 0) &&
    matches(months, Number(parts["month"]), 1) &&
    (isFree ? isDay && isWeekday : isDay || isWeekday)
  );
}

function matches(field: string, value: number, min: number): boolean {
  return field.split(",").some((part) => {
    const [range = "", step] = part.split("/");
    const [low = "", high] = range.split("-");
    const isAny = low === "*" || low === "?";
    const first = isAny ? min : Number(low);
    const last = isAny || (high === undefined && step !== undefined) ? Infinity : Number(high ?? low);
    return value >= first && value <= last && (value - first) % Number(step ?? 1) === 0;
  });
}
