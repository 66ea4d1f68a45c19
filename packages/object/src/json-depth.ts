/** The nesting of JSON values. What walks a value recurses, so every way to make one has to bound it. */
import type { JsonValue } from "./kubernetes-object.ts";

/** Bound: levels of a request body, and of the result of a JSON patch. */
export const JSON_DEPTH_MAX = 1000;

/** Whether objects and lists nest more than `levels` deep; it descends no further than that. */
export function isDeeperThan(value: JsonValue | undefined, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (levels <= 0) return true;
  return (Array.isArray(value) ? value : Object.values(value)).some((item) => isDeeperThan(item, levels - 1));
}
