/** The most recent time of a cron schedule. Schedules are valid: the API server has validated them. */

import { parseCronSchedule } from "@quorate/object";

const MINUTE_MS = 60_000;
/** Missed times older than this are ignored. */
const LOOK_BACK_MINUTES = 24 * 60;
const NANOS_PER_MS = 1e6;
const DAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/** The last time after `sinceMs` and not after `nowMs`; undefined if there was none. */
export function lastDueMs(
  schedule: string,
  timeZone: string,
  sinceMs: number,
  nowMs: number,
): number | undefined {
  const parsed = parseCronSchedule(schedule);
  if (typeof parsed === "string") return undefined;
  if ("everyNanos" in parsed) {
    const everyMs = Math.max(parsed.everyNanos / NANOS_PER_MS, 1_000);
    const times = Math.floor((nowMs - sinceMs) / everyMs);
    return times > 0 ? sinceMs + times * everyMs : undefined;
  }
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
    if (isDue(parsed, parts)) return atMs;
  }
  return undefined;
}

function isDue(
  { fields, isEitherDay }: { fields: readonly (readonly number[])[]; isEitherDay: boolean },
  { minute, hour, day, month, weekday }: Readonly<Record<string, string>>,
): boolean {
  const values = [minute, hour, day, month, DAYS.indexOf(weekday!.toLowerCase())].map(Number);
  const [isMinute, isHour, isDay, isMonth, isWeekday] = values.map((value, at) =>
    fields[at]!.includes(value),
  );
  return Boolean(isMinute && isHour && isMonth && (isEitherDay ? isDay || isWeekday : isDay && isWeekday));
}
