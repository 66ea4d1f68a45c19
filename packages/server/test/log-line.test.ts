import test from "ava";
import { readableLine } from "../src/member/log-line.ts";

const line = (fields: Record<string, unknown>) =>
  JSON.stringify({ level: "info", ts: "2026-01-01T10:20:30.456Z", member: "m1", msg: "ready", ...fields });

test("a log line is readable: time, member, what happened, and fields that can be told apart", (t) => {
  t.regex(readableLine(line({}), false), /^\d\d:\d\d:30\.456 m1 ready$/);
  const text = readableLine(line({ level: "warn", port: 1, why: "a b", part: "replica", list: [1] }), false);
  t.true(text.endsWith(' m1 WARN ready  port=1 why="a b" list=[1]'), text);
  t.true(readableLine(line({ level: "error" }), true).includes("\u001b[31mERROR ready"));
});

test("what is no log line stays as it is", (t) => {
  for (const text of ["quorate: no", "{broken", '{"a":1}', ""]) t.is(readableLine(text, false), text);
});
