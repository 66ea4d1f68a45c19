import test from "ava";
import { countIndexes, sharedIndex } from "../src/batch/validation/job-indexes.ts";

const notInteger = (text: string) => `cannot convert string to integer for index: "${text}"`;

test("a list of indexes is counted, or its first problem is named", (t) => {
  for (const [text, expected] of [
    ["", 0],
    ["0", 1],
    ["1,3-5,7,98-99", 7],
    ["+1,00000000000000000003-+05", 4],
    ["1,", notInteger("")],
    ["-1", notInteger("")],
    ["1-", notInteger("")],
    ["1,2x,100", notInteger("2x")],
    ["1-:", notInteger(":")],
    ["100", 'too large index: "100"'],
    ["7-100", 'too large index: "100"'],
    ["3-3", "non-increasing order, previous: 3, current: 3"],
    ["1-5,5,x", "non-increasing order, previous: 5, current: 5"],
  ] as const) {
    t.is(countIndexes(text, 100), expected, text);
  }
  t.regex(String(countIndexes("1-2-3", 100)), /at most two parts/);
});

test("the first index of both lists is found, also after parts that can't be read", (t) => {
  t.is(sharedIndex("0,2,4-6", "1,3,7-9", 100), undefined);
  t.is(sharedIndex("", "0", 100), undefined);
  t.is(sharedIndex("0,x,4-8", "1,200,6-9", 100), 6);
});
