import test from "ava";
import { lastDueMs } from "../src/workloads/cron-times.ts";

// A Wednesday.
const NOW = Date.parse("2025-01-15T10:07:30Z");
const LONG_AGO = Date.parse("2025-01-10T00:00:00Z");

function due(schedule: string, since = LONG_AGO, zone = "UTC"): string | undefined {
  const ms = lastDueMs(schedule, zone, since, NOW);
  return ms === undefined ? undefined : new Date(ms).toISOString().slice(0, 16);
}

test("the last time of a schedule is found, in its time zone", (t) => {
  t.is(due("* * * * *"), "2025-01-15T10:07");
  t.is(due("*/5 * * * *"), "2025-01-15T10:05");
  t.is(due("3-59/15 9,10 * * *"), "2025-01-15T10:03");
  t.is(due("@hourly"), "2025-01-15T10:00");
  t.is(due("30 6 * JAN wed"), "2025-01-15T06:30");
  t.is(due("30 6 * * mon"), undefined);
  t.is(due("30 6 15 * mon"), "2025-01-15T06:30", "the day of the month is enough");
  t.is(due("0 9 * * *", LONG_AGO, "Europe/Berlin"), "2025-01-15T08:00");
});

test("what was due before does not count, and intervals begin there", (t) => {
  t.is(due("*/5 * * * *", Date.parse("2025-01-15T10:05:00Z")), undefined);
  t.is(due("@every 2m", Date.parse("2025-01-15T10:00:00Z")), "2025-01-15T10:06");
});
