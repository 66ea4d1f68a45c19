/** Expressions that are deep, wide, costly or broken end soon, whatever value they meet. */
import test from "ava";
import fc from "fast-check";
import { compile, DYN, Environment } from "../src/index.ts";

const environment = new Environment({ variables: { self: DYN } });
const long = "a".repeat(300_000);
const self = {
  text: long,
  words: Array.from({ length: 20_000 }, (_, at) => `w${at % 7}`),
  items: Array.from({ length: 5000 }, (_, at) => ({ name: `n${at}`, at })),
};

/** What an expression comes to: the first line of a problem, an error, or `fine`. */
function outcome(expression: string): string {
  const { program, problem } = compile(expression, environment);
  if (!program) return problem.split("\n")[0]!;
  return program.run({ self }).error ?? "fine";
}

const TOO_COSTLY = "operation cancelled: actual cost limit exceeded";
const TOO_LONG = "operation cancelled: the expression takes too long on this value";

const CASES: Readonly<Record<string, string>> = {
  [`${"(".repeat(5000)}1${")".repeat(5000)}`]: "expression recursion limit exceeded: 250",
  [`${"[".repeat(99_999)}`]: "expression recursion limit exceeded: 250",
  [Array(5000).fill("1").join("+")]: "max recursion depth exceeded",
  [`'${"a".repeat(100_000)}'`]: "expression code point size exceeds limit: size: 100002, limit 100000",
  [`[1]${".map(x, {x: x})".repeat(60)}`]: "fine",
  [`optional.of(1)${".optMap(x, x)".repeat(100)}`]: TOO_COSTLY,
  [`${"self.items.all(x, ".repeat(8)}true${")".repeat(8)}`]: TOO_COSTLY,
  "lists.range(999999).map(x, x)": TOO_COSTLY,
  "self.words.distinct().size() > 0": TOO_COSTLY,
  [`[self.words]${".map(x, x + x)".repeat(20)}.size()`]: TOO_LONG,
  [`[self.text]${".map(x, x + x)".repeat(12)}.size()`]: "the string is longer than 67108864 characters",
  "self.text.replace('a', self.text).size()": "the string is longer than 67108864 characters",
  "self.items.all(x, '%s'.format([self.items]).size() > 0)": TOO_LONG,
  "self.words.all(x, self.text.size() > 1)": TOO_LONG,
  [`[1]${".map(x, [x, x])".repeat(50)}.map(x, '%s'.format([x]).size())`]: TOO_LONG,
  "self.text.matches('(a*)*b')": "fine",
  "self.text.matches('((a{30}){30}){30}')": "invalid matches argument",
  [`isQuantity('${"1".repeat(90_000)}x')`]: "fine",
  [`isIP('${"1:".repeat(40_000)}')`]: "fine",
  [`['${"2".repeat(90_000)}x'].all(x, double(x) > 0.0)`]: "type conversion error from 'string' to 'double'",
};

test("costly, deep and broken expressions end soon and say why", (t) => {
  for (const [expression, expected] of Object.entries(CASES)) {
    const start = performance.now();
    const found = outcome(expression);
    const took = performance.now() - start;
    const name = `${expression.slice(0, 60)} (${expression.length} characters)`;
    t.true(found.endsWith(expected), `${name}: ${found.slice(0, 200)}`);
    // Far from what it takes, and from the minutes that each of these could take without a bound.
    t.true(took < 10_000, `${name} took ${took} ms`);
  }
});

test("no text makes the compiler or a run throw", (t) => {
  const pieces =
    "self . a ( ) [ ] { } , : ? ! - + * / % < == && || in 'x' \"\\ 1 1u 1.5 true null b'' x all map has " +
    "optMap size matches Object `a` // \n \u{1f600} \ud800 == dyn type int 9223372036854775808 .map(x, x) " +
    "[0] .?a";
  const text = fc
    .array(fc.constantFrom(...pieces.split(" ")), { maxLength: 12 })
    .map((parts) => parts.join(" "));
  const property = fc.property(text, (expression) => {
    const { program } = compile(expression, environment);
    program?.run({ self: { a: [1] } });
    program?.estimate();
  });
  fc.assert(property, { numRuns: 2000, seed: 137 });
  t.pass();
});
