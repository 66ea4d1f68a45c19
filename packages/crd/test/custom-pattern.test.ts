import test from "ava";
import { compilePattern } from "../src/pattern.ts";

const PATTERNS = [
  "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$",
  "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$",
  "^\\d{2,3}-\\w+$",
  "^[^,]+$",
  "^a.c$",
  "^[[:alpha:]]+$",
  "^\\s+$",
  "^a?b$",
  "(?i)^abc$",
  "b",
];
const TEXTS = [
  "a",
  "a-b",
  "-a",
  "",
  "10m",
  "1.5h",
  "123-x_",
  "a,b",
  "abc",
  "aBc",
  "a\nc",
  "\u00a0",
  "b\n",
  "  ",
];

test("short plain texts fit as they do in longer ones, which RE2 looks at", (t) => {
  for (const source of PATTERNS) {
    const pattern = compilePattern(source);
    // In a pattern of alternatives the quick way is never taken.
    const slow = compilePattern(`(?:${source})|(?:${source})`);
    for (const text of TEXTS)
      t.is(pattern.test(text), slow.test(text), `${source} on ${JSON.stringify(text)}`);
  }
});

test("no pattern makes a text take long", (t) => {
  const text = `${"a".repeat(60)}!`;
  for (const source of ["^(a+)+$", "^(a|a)*$", `^${"a?".repeat(30)}${"a".repeat(30)}$`, "^a*a*a*a*a*a*b$"]) {
    t.false(compilePattern(source).test(text), source);
  }
});
