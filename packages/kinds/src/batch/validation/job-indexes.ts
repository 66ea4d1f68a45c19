/** Indexes of an indexed job's pods, as its status lists them: `1,3-5,7`. */
import { goQuote } from "@quorate/object";

type Interval = readonly [first: number, last: number];

/** How many indexes below `completions` the list names, or what is wrong with it. */
export function countIndexes(text: string, completions: number): number | string {
  if (text === "") return 0;
  let count = 0;
  let previous = -1;
  for (const part of text.split(",")) {
    const interval = readInterval(part, completions);
    if (typeof interval === "string") return interval;
    if (previous >= interval[0]) return outOfOrder(previous, interval[0]);
    previous = interval[1];
    count += interval[1] - interval[0] + 1;
  }
  return count;
}

/** The first index that both lists have; parts that can't be read are left out. */
export function sharedIndex(one: string, other: string, completions: number): number | undefined {
  const read = (text: string) =>
    text
      .split(",")
      .map((part) => readInterval(part, completions))
      .filter((interval): interval is Interval => typeof interval !== "string");
  const [left, right] = [read(one), read(other)];
  for (let i = 0, k = 0; i < left.length && k < right.length; ) {
    const [a, b] = [left[i]!, right[k]!];
    if (a[0] <= b[1] && b[0] <= a[1]) return Math.max(a[0], b[0]);
    if (a[0] <= b[0]) i++;
    else k++;
  }
  return undefined;
}

/** An interval, or what is wrong with it. */
function readInterval(text: string, completions: number): Interval | string {
  const parts = text.split("-");
  if (parts.length > 2) {
    const rule = "an index interval can have at most two parts separated by '-'";
    return `the fragment ${goQuote(text)} violates the requirement that ${rule}`;
  }
  const numbers: number[] = [];
  for (const part of parts) {
    if (!/^[+]?0*\d{1,18}$/.test(part)) return `cannot convert string to integer for index: ${goQuote(part)}`;
    if (Number(part) >= completions) return `too large index: ${goQuote(part)}`;
    numbers.push(Number(part));
  }
  const [first = 0, last = first] = numbers;
  return parts.length === 2 && first >= last ? outOfOrder(first, last) : [first, last];
}

function outOfOrder(previous: number, current: number): string {
  return `non-increasing order, previous: ${previous}, current: ${current}`;
}
