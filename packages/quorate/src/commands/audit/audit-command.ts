/** `quorate audit`: reads audit logs, ours and kube-apiserver's. */
import { access } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, escapeControlCharacters, messageOf } from "@quorate/base";
import { duration, integer, list, oneOf } from "@quorate/server/flag-values";
import { Command, InvalidArgumentError } from "commander";
import { type AuditEvent, parseAuditEvent } from "./audit-event.ts";
import type { EventFilterOptions } from "./event-filter.ts";

const LOOK_MS = 250;
/** Bound: a log that shares its file with other output has an event within this many lines. */
const PROBED_LINES = 10_000;
const DEFAULT_TAIL = 20;
/** Default locations of the audit log. */
const USUAL_PLACES = [".quorate/audit.log", "audit.log", "/var/log/quorate/audit.log"];

interface TailFlags extends Omit<EventFilterOptions, "slowerMs"> {
  readonly slower?: number;
  readonly follow: boolean;
  readonly tail: number;
  readonly output?: "text" | "json";
}

function codes(text: string): string[] {
  const given = list(text, undefined);
  if (given.every((code) => /^[1-5][0-9x]{2}$/i.test(code))) return given;
  throw new InvalidArgumentError("It must be codes like 403 or 4xx.");
}

async function findLog(given: string | undefined): Promise<string> {
  for (const path of given === undefined ? USUAL_PLACES : [given]) {
    const isThere = await access(path).then(
      () => true,
      () => false,
    );
    if (isThere) return path;
  }
  const where = given === undefined ? `none of ${USUAL_PLACES.join(", ")} is there` : `${given} is not there`;
  const hint = "name the file of --audit-log-path; a server writes one where --audit-policy-file is given";
  throw new CodedError("AUDIT_LOG_NOT_FOUND", `${where}: ${hint}`);
}

/** Throws if the file begins with text that holds no event. An empty log is fine. */
async function requireAuditLog(path: string): Promise<void> {
  const { linesOf } = await import("./audit-files.ts");
  let lines = 0;
  for await (const line of linesOf(path)) {
    if (parseAuditEvent(line) || line.startsWith('{"kind":"Event"')) return;
    if (line.trim() !== "" && ++lines === PROBED_LINES) break;
  }
  if (lines === 0) return;
  const fix = "name the file of --audit-log-path, written with --audit-log-format=json";
  throw new CodedError("AUDIT_LOG_UNREADABLE", `${path} holds no audit events: ${fix}`);
}

/** Prints events as they arrive, with a date line when the day changes. */
function printer(isText: boolean, render: typeof import("./event-line.ts")) {
  const hasColor = process.stdout.isTTY === true;
  let day = new Date().toDateString();
  return (line: string, event: AuditEvent): void => {
    if (!isText) {
      process.stdout.write(`${escapeControlCharacters(line.trimEnd(), "json")}\n`);
      return;
    }
    // A request is printed once it has a response.
    if (event.stage === "RequestReceived") return;
    const eventDay = new Date(event.stageTimestamp).toDateString();
    if (eventDay !== day) process.stdout.write(`${render.dayLine(event, hasColor)}\n`);
    day = eventDay;
    process.stdout.write(`${render.eventLine(event, hasColor)}\n`);
  };
}

async function tail(given: string | undefined, flags: TailFlags): Promise<void> {
  const [{ EventFilter }, files, render, { LogFollower }] = await Promise.all([
    import("./event-filter.ts"),
    import("./audit-files.ts"),
    import("./event-line.ts"),
    import("@quorate/local-cluster/log-follower"),
  ]);
  const path = await findLog(given);
  await requireAuditLog(path);
  const { slower, follow, output, tail: count } = flags;
  const filter = new EventFilter({ ...flags, slowerMs: slower });
  const isText = (output ?? (process.stdout.isTTY ? "text" : "json")) === "text";
  const print = printer(isText, render);
  const show = (line: string): void => {
    const event = filter.find(line);
    if (event) print(line, event);
  };
  const isShown = (line: string): boolean => {
    const event = filter.find(line);
    return event !== undefined && !(isText && event.stage === "RequestReceived");
  };
  // Ctrl-C, or a reader that has gone, ends it.
  process.stdout.on("error", () => process.exit(0));
  let end: number | undefined;
  const newestFirst = await files.auditFiles(path);
  if (count === 0) {
    for (const file of newestFirst.slice(1).reverse())
      for await (const line of files.linesOf(file)) show(line);
    // Bound: as a stream, since a log may be longer than a string. The follower reads only what is added.
    ({ end } = await files.lastLines(path, 1, () => true));
    for await (const line of files.linesOf(path, end)) show(line);
  } else {
    let found: string[] = [];
    for (const file of newestFirst) {
      const last = await files.lastLines(file, count - found.length, isShown).catch((error: unknown) => {
        throw new CodedError("AUDIT_LOG_UNREADABLE", `${file} can't be read: ${messageOf(error)}`);
      });
      end ??= last.end;
      found = [...last.lines, ...found];
      if (found.length >= count) break;
    }
    for (const line of found) show(line);
  }
  const informer = new LogFollower(path, end);
  for (const line of count === 0 || follow ? await informer.read() : []) show(line);
  while (follow) {
    await delay(LOOK_MS);
    for (const line of await informer.read()) show(line);
  }
  await informer.close();
}

function tailCommand(): Command {
  return new Command("tail")
    .description("show the newest events of an audit log")
    .argument("[file]", `the file of --audit-log-path (default: ${USUAL_PLACES.join(", or ")})`)
    .option("-f, --follow", "stream new events, also across log rotation", false)
    .option("-n, --tail <events>", "number of recent events to show (0: all)", integer(0), DEFAULT_TAIL)
    .option("--user <names>", "only these users, also when impersonated; * is a wildcard", list)
    .option("--verb <verbs>", "only these verbs, like create,delete", list)
    .option("--resource <names>", "only these resources, like secrets, pods/exec or deployments.apps", list)
    .option("--namespace <names>", "only these namespaces", list)
    .option("--code <codes>", "only these response codes, like 403 or 5xx", codes)
    .option("--slower <duration>", "only requests slower than this, like 500ms", duration)
    .option(
      "-o, --output <form>",
      "text or json (default: text at a terminal, else json)",
      oneOf("text", "json"),
    )
    .action(tail);
}

/** The command with its verbs. */
export function auditCommand(): Command {
  return new Command("audit").description("read audit logs").addCommand(tailCommand());
}
