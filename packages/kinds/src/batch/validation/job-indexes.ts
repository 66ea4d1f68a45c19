/** Indexes of an indexed job's pods, as its status lists them: `1,3-5,7`. */
import { goQuote } from "@quorate/object";

type Interval = readonly [first: number, last: number];

interface Intervals {
  /** The first and the last index of each part that can be read. */
  readonly bounds: readonly number[];
  /** The first thing that is wrong with the list. */
  readonly problem: string | undefined;
}

const ZERO = 0x30;
/** Longer numbers may be beyond what a double holds exactly. */
const PLAIN_DIGITS_MAX = 15;

/** How many indexes below `completions` the list names, or what is wrong with it. */
export function countIndexes(text: string, completions: number): number | string {
  if (text === "") return 0;
  const { bounds, problem } = readIntervals(text, completions);
  if (problem !== undefined) return problem;
  let count = 0;
  for (let at = 0; at < bounds.length; at += 2) count += bounds[at + 1]! - bounds[at]! + 1;
  return count;
}

/** The first index that both lists have; parts that can't be read are left out. */
export function sharedIndex(one: string, other: string, completions: number): number | undefined {
  if (one === "" || other === "") return undefined;
  const left = readIntervals(one, completions).bounds;
  const right = readIntervals(other, completions).bounds;
  for (let i = 0, k = 0; i < left.length && k < right.length; ) {
    if (left[i]! <= right[k + 1]! && right[k]! <= left[i + 1]!) return Math.max(left[i]!, right[k]!);
    if (left[i]! <= right[k]!) i += 2;
    else k += 2;
  }
  return undefined;
}

/** Reads the usual parts in place: each status update of a large Job has tens of thousands. */
function readIntervals(text: string, completions: number): Intervals {
  const bounds: number[] = [];
  let problem: string | undefined;
  let previous = -1;
  for (let start = 0, end = 0; start <= text.length; start = end + 1) {
    end = text.indexOf(",", start);
    if (end < 0) end = text.length;
    let dash = start;
    while (dash < end && text[dash] !== "-") dash++;
    let first = plainNumber(text, start, dash);
    let last = dash === end ? first : plainNumber(text, dash + 1, end);
    if (first < 0 || last >= completions || (dash < end && first >= last)) {
      const interval = readInterval(text.slice(start, end), completions);
      if (typeof interval === "string") {
        problem ??= interval;
        continue;
      }
      [first, last] = interval;
    }
    if (previous >= first) problem ??= outOfOrder(previous, first);
    previous = last;
    bounds.push(first, last);
  }
  return { bounds, problem };
}

/** -1 unless there are only digits from `start` to before `end`. */
function plainNumber(text: string, start: number, end: number): number {
  if (start === end || end - start > PLAIN_DIGITS_MAX) return -1;
  let value = 0;
  for (let at = start; at < end; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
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
