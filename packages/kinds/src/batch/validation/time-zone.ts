/** Names of time zones as the database has them: with its letter case, older names included. */
import zones from "@quorate/schema/time-zones.json" with { type: "json" };

let known: ReadonlySet<string> | undefined;

/** Zones that are newer than our list are known to the runtime. */
export function isTimeZone(name: string): boolean {
  known ??= new Set([
    ...Object.entries(zones).flatMap(([area, names]) => names.split(" ").map((zone) => `${area}${zone}`)),
    ...Intl.supportedValuesOf("timeZone"),
  ]);
  return known.has(name);
}
