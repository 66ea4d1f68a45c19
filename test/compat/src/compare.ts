/** The differences between two outcomes of a step. `-` is kube-apiserver, `+` Quorate. */
import { isFields, stringifyExact } from "./exact-json.ts";
import type { Outcome } from "./outcome.ts";

/** What is compared, the most important first. */
export const ASPECTS = ["verdict", "object", "warnings", "causes", "message"] as const;

/** One aspect in which a step differs. */
export interface Difference {
  readonly aspect: (typeof ASPECTS)[number];
  readonly lines: readonly string[];
}

/** The items that only one of the lists has; repeated items count. */
function unmatched<Item>(want: readonly Item[], got: readonly Item[], keyOf: (item: Item) => string) {
  const surplus = (items: readonly Item[], others: readonly Item[]) => {
    const left = Map.groupBy(others, keyOf);
    return items.filter((item) => left.get(keyOf(item))?.pop() === undefined);
  };
  const text = (item: Item) => [item].flat().join(" | ");
  return [
    ...surplus(want, got).map((item) => `- ${text(item)}`),
    ...surplus(got, want).map((item) => `+ ${text(item)}`),
  ];
}

function objectLines(want: unknown, got: unknown, path: string, lines: string[]): string[] {
  if (want === got) return lines;
  if (isFields(want) && isFields(got)) {
    for (const key of new Set([...Object.keys(want), ...Object.keys(got)])) {
      objectLines(want[key], got[key], `${path}.${key}`, lines);
    }
  } else if (Array.isArray(want) && Array.isArray(got)) {
    for (let index = 0; index < Math.max(want.length, got.length); index++) {
      objectLines(want[index], got[index], `${path}[${index}]`, lines);
    }
  } else lines.push(`${path}: - ${stringifyExact(want) ?? "absent"} + ${stringifyExact(got) ?? "absent"}`);
  return lines;
}

function messageLines(want: Outcome, got: Outcome): string[] {
  const causes = unmatched(want.causes ?? [], got.causes ?? [], (cause) => cause.join());
  if (causes.length > 0 || want.message === got.message) return causes;
  // kube-apiserver lists some errors in the order of a Go map.
  const parts = ({ message = "" }: Outcome) =>
    message
      .split(/, |[[\]\n]/)
      .sort()
      .join();
  return parts(want) === parts(got) ? [] : [`- ${want.message}`, `+ ${got.message}`];
}

/** Empty if they agree to the letter. */
export function compare(want: Outcome, got: Outcome): Difference[] {
  if (want.code !== got.code || want.reason !== got.reason) {
    const line = ({ code, reason = "", message, object }: Outcome) =>
      `${code} ${reason} ${message ?? (typeof object === "string" ? object : "")}`.trim();
    return [{ aspect: "verdict", lines: [`- ${line(want)}`, `+ ${line(got)}`] }];
  }
  const causes = unmatched(want.causes ?? [], got.causes ?? [], ([field, type]) => `${field} ${type}`);
  const isManaged = (line: string) => Number(line.includes(".managedFields"));
  const object = objectLines(want.object, got.object, "", []).sort((a, b) => isManaged(a) - isManaged(b));
  const all: Difference[] = [
    { aspect: "object", lines: object },
    { aspect: "warnings", lines: unmatched(want.warnings ?? [], got.warnings ?? [], String) },
    { aspect: "causes", lines: causes },
    { aspect: "message", lines: causes.length > 0 ? [] : messageLines(want, got) },
  ];
  return all.filter(({ lines }) => lines.length > 0);
}
