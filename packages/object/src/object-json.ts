/** `JSON.stringify` for API objects, whose large integers are bigints. Other objects pay nothing for that. */
import { replaceNumbers } from "./replace-numbers.ts";

/** `indent` spaces a level; on one line where absent. */
export function objectJson(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, null, indent) ?? "null";
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return withBigints(value, indent);
  }
}

/** Writes 0 for each bigint, then replaces those numbers by their position among all numbers. */
function withBigints(value: unknown, indent: number | undefined): string {
  const literals: (string | undefined)[] = [];
  const note = (_key: string, part: unknown): unknown => {
    if (Number.isFinite(part)) literals.push(undefined);
    if (typeof part !== "bigint") return part;
    literals.push(String(part));
    return 0;
  };
  let next = 0;
  return replaceNumbers(JSON.stringify(value, note, indent), () => literals[next++]);
}
