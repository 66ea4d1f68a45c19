import { appendFile, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { LogFollower } from "@quorate/local-cluster/log-follower";
import test, { type ExecutionContext } from "ava";
import { auditFiles, lastLines, linesOf } from "../src/commands/audit/audit-files.ts";
import { EventFilter, type EventFilterOptions } from "../src/commands/audit/event-filter.ts";
import { eventLine } from "../src/commands/audit/event-line.ts";
import { runCommand } from "./support/run-command.ts";

interface Asked {
  readonly user?: string;
  readonly as?: string;
  readonly verb?: string;
  readonly about?: string;
  readonly code?: number;
  readonly ms?: number;
  readonly message?: string;
}

/** `about`: `group/resource/subresource/namespace/name`, or a path. */
function event({
  user = "jane",
  as,
  verb = "get",
  about = "//",
  code = 200,
  ms = 3,
  message,
}: Asked): string {
  const at = Date.parse("2026-01-31T10:20:30.400Z");
  const parts = about.split("/");
  const isResource = parts.length > 2;
  const [apiGroup, resource, subresource, namespace, name] = parts;
  const isForbidden = code === 403;
  return JSON.stringify({
    ...{ kind: "Event", stage: "ResponseComplete", verb, requestURI: about, user: { username: user } },
    ...(as && { impersonatedUser: { username: as } }),
    ...(isResource && { objectRef: { apiGroup, resource, subresource, namespace, name } }),
    responseStatus: { code, message, ...(isForbidden && { reason: "Forbidden" }) },
    requestReceivedTimestamp: new Date(at).toISOString(),
    stageTimestamp: new Date(at + ms).toISOString(),
    ...(isForbidden && { annotations: { "authorization.k8s.io/decision": "forbid" } }),
  });
}

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

test("events are found by who, what, which answer and how slow", (t) => {
  const events = [
    event({ user: "system:serviceaccount:ci:bot", verb: "create", about: "/pods/exec/dev/web", ms: 900 }),
    event({ user: "admin", as: "bob", about: "/secrets//kube-system/token", code: 403 }),
    event({ verb: "list", about: "apps/deployments//dev/", code: 504 }),
    event({ about: "/metrics" }),
    "{ torn",
  ];
  const found = (options: EventFilterOptions): string => {
    const filter = new EventFilter(options);
    return events.flatMap((line, index) => (filter.find(line) ? [index] : [])).join("");
  };
  t.is(found({}), "0123");
  t.is(found({ user: ["bob"] }), "1");
  t.is(found({ user: ["system:serviceaccount:ci:*", "jane"] }), "023");
  t.is(found({ verb: ["create", "list"] }), "02");
  t.is(found({ resource: ["pods"] }), "0");
  t.is(found({ resource: ["pods/exec", "deployments.apps"] }), "02");
  t.is(found({ resource: ["pods/log"] }), "");
  t.is(found({ code: ["4xx", "504"] }), "12");
  t.is(found({ slowerMs: 500, namespace: ["dev"] }), "0");
});

test("a line says when, what came of it, who and what", (t) => {
  const line = (asked: Asked) => eventLine(JSON.parse(event(asked)), false).slice("10:20:30.400  ".length);
  t.is(
    line({ user: "admin", as: "bob", about: "/secrets//kube-system/token", code: 403 }),
    "403      3ms  admin as bob              get      secrets/token -n kube-system  not allowed",
  );
  t.is(
    line({
      user: "system:serviceaccount:ci:a-very-long-robot-name",
      verb: "deletecollection",
      about: "/pods//dev/",
    }),
    "200      3ms  ci/a-very-lo…-robot-name  delete   pods/* -n dev",
  );
  t.is(line({ about: "/healthz", ms: 61_240 }), "200   1m1.2s  jane                      get      /healthz");
});

test("the newest events are found first, in a log of any size and the files before it", async (t) => {
  const folder = await folderOf(t);
  const log = join(folder, "audit.log");
  const lines = (from: number, to: number, size = 1): string =>
    Array.from({ length: to - from }, (_, i) => `${from + i} ${"é".repeat(size)}\n`).join("");
  await writeFile(log, `${lines(200, 300, 20_000)}300 begun`);
  await writeFile(join(folder, "audit-2026-01-31T12-00-00.000.log"), lines(100, 200));
  await writeFile(join(folder, "audit-2026-01-30T12-00-00.000.log.gz"), gzipSync(lines(0, 100)));
  await writeFile(join(folder, "audit-policy.log"), "no log");
  const files = await auditFiles(log);
  t.deepEqual(
    files.map((file) => file.slice(folder.length + 1, folder.length + 17)),
    ["audit.log", "audit-2026-01-31", "audit-2026-01-30"],
  );
  const numbers = async (file: string, count: number, isWanted = (_line: string) => true) =>
    (await lastLines(file, count, isWanted)).lines.map((line) => Number.parseInt(line, 10));
  t.deepEqual(await numbers(files[0]!, 2), [298, 299]);
  t.deepEqual(
    await numbers(files[0]!, 1_000),
    Array.from({ length: 100 }, (_, i) => 200 + i),
  );
  t.deepEqual(await numbers(files[0]!, 3, (line) => /^2.0/.test(line)), [270, 280, 290]);
  t.deepEqual(await numbers(files[2]!, 2), [98, 99]);
  let count = 0;
  for await (const _line of linesOf(files[2]!)) count++;
  t.is(count, 100);
  const { end } = await lastLines(log, 1, () => true);
  const follower = new LogFollower(log, end);
  t.deepEqual(await follower.read(), []);
  await appendFile(log, " and ended\n301 last\n");
  await rename(log, join(folder, "audit-2026-02-01T12-00-00.000.log"));
  await writeFile(log, "302 of the next file\n");
  t.deepEqual(await follower.read(), ["300 begun and ended", "301 last", "302 of the next file"]);
  await follower.close();
});

test("all events are read as a stream, also those of a compressed log", async (t) => {
  const log = join(await folderOf(t), "audit.log.gz");
  const text = `${event({ user: "first" })}\n${event({ user: "second" })}\n`;
  await writeFile(log, gzipSync(text));
  t.is((await runCommand(["audit", "tail", log, "-n", "0"])).stdout, text);
});
