/** The values of the flags as `/flagz` shows them, in the notation of Go's flag library. */
import { formatDuration } from "@quorate/object";
import { givenApiserverFlags } from "./apiserver-flags.ts";
import { type FlagRow, propertyOf } from "./flag-rows.ts";
import { duration, list, texts } from "./flag-values.ts";
import { SERVE_FLAG_GROUPS, type ServeFlags } from "./serve-flags.ts";

const NS_PER_MS = 1e6;

function shown(value: unknown, parse: FlagRow[2]): string {
  if (value === undefined) return parse === list || parse === texts ? "[]" : "";
  if (parse === duration) return formatDuration((value as number) * NS_PER_MS);
  if (Array.isArray(value)) return `[${value.join(",")}]`;
  if (typeof value !== "object" || value === null) return String(value);
  if ("first" in value && "last" in value) return `${value.first}-${value.last}`;
  return `[${Object.entries(value).map(([name, one]) => `${name}=${one}`)}]`;
}

/** Every flag that has an effect, and those without one that were given; by name without dashes. */
export function shownFlags(flags: ServeFlags): Record<string, string> {
  const given: Readonly<Record<string, unknown>> = { ...flags };
  const entries = SERVE_FLAG_GROUPS.flatMap(([, rows]) => rows).map(([syntax, , parse]) => {
    const name = /--([\w-]+)/.exec(syntax)![1]!;
    return [name, shown(given[propertyOf(name)], parse)] as const;
  });
  return Object.fromEntries([...givenApiserverFlags(given), ...entries]);
}
