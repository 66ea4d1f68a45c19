import test from "ava";
import fc from "fast-check";
import { escapeControlCharacters } from "../src/index.ts";

test("control characters become text, and everything else stays", (t) => {
  t.is(escapeControlCharacters("a\x1b[2J\n\r\x9b\u202eé😀"), "a\\x1b[2J\\x0a\\x0d\\x9b\\u202eé😀");
  t.is(escapeControlCharacters("a\r\nb", "lines"), "a\\x0d\nb");
});

test("escaped JSON has no control characters and the same meaning", (t) => {
  const text = fc.string({ unit: fc.constantFrom(...'a\\"\n\t\x1b\x7f\x85\x9b\u2028\u202e') });
  const check = fc.property(text, (value) => {
    const escaped = escapeControlCharacters(JSON.stringify([value]), "json");
    t.regex(escaped, /^[ -~]*$/);
    t.deepEqual(JSON.parse(escaped), [value]);
  });
  fc.assert(check, { seed: 1 });
});
