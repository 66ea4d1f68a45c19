/** What clients have written reaches a terminal as text, whichever command shows it. */

import { failureLine } from "@quorate/host/failure-line";
import { readableLine } from "@quorate/server/log-line";
import test from "ava";
import { eventLine } from "../src/commands/audit/event-line.ts";
import { renderValue } from "../src/terminal/output.ts";
import { renderTable } from "../src/terminal/render-table.ts";

const TEXT = "a\x1b[2J\r\nforged\x9b\u202e";
const PRINTABLE = /^[ -~…]*$/;
const TIME = "2026-01-01T10:20:30.456Z";

test("an audit event is one line of text", (t) => {
  const event = {
    stage: "ResponseComplete",
    verb: TEXT,
    requestURI: TEXT,
    user: { username: TEXT },
    responseStatus: { code: 404, message: TEXT },
    requestReceivedTimestamp: TIME,
    stageTimestamp: TIME,
  };
  const objectRef = { resource: TEXT, name: TEXT, namespace: TEXT, subresource: TEXT };
  t.regex(eventLine(event as never, false), PRINTABLE);
  t.regex(eventLine({ ...event, objectRef } as never, false), PRINTABLE);
});

test("a log line and an error are one line of text", (t) => {
  const record = { level: "warn", ts: TIME, member: TEXT, msg: TEXT, [TEXT]: TEXT, more: [TEXT] };
  t.regex(readableLine(JSON.stringify(record), false), PRINTABLE);
  t.regex(readableLine(TEXT, false), PRINTABLE);
  t.regex(failureLine(TEXT), PRINTABLE);
});

test("a cell stays in its row, and JSON and YAML keep their values", async (t) => {
  t.is(renderTable([["NAME"], ["a\nb"]]), "NAME\na\\x0ab\n");
  const json = await renderValue([TEXT], "json");
  t.regex(json, /^[ -~\n]*$/);
  t.deepEqual(JSON.parse(json), [TEXT]);
  t.regex(await renderValue([TEXT], "yaml"), /^[ -~\n]*$/);
});
