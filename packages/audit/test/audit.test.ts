import { existsSync, readFileSync, renameSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { AccessAttributes, UserInfo } from "@quorate/auth";
import { type Clock, ManualClock, SystemClock, silent } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { Audit } from "../src/audit.ts";
import { AuditPolicy } from "../src/audit-policy.ts";
import type { AuditedRequest } from "../src/audit-record.ts";
import type { AuditEvent } from "../src/event-forms.ts";
import { type AuditSettings, openAudit } from "../src/open-audit.ts";

const jane: UserInfo = { name: "jane", uid: "", groups: ["dev"], extra: {} };

function attributes(more: Partial<AccessAttributes> = {}): AccessAttributes {
  const object = {
    group: "",
    version: "v1",
    resource: "secrets",
    subresource: "",
    namespace: "a",
    name: "s",
  };
  return { isResource: true, verb: "get", path: "/api/v1/namespaces/a/secrets/s", ...object, ...more };
}

function policy(...rules: object[]): unknown {
  return { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules };
}

const CASES: readonly (readonly [string, object, Partial<AccessAttributes>, boolean])[] = [
  ["a user", { users: ["jane"] }, {}, true],
  ["another user", { users: ["bob"] }, {}, false],
  ["a group", { userGroups: ["ops", "dev"] }, {}, true],
  ["a verb", { verbs: ["list"] }, {}, false],
  ["a resource", { resources: [{ group: "", resources: ["secrets"] }] }, {}, true],
  [
    "a resource, not its part",
    { resources: [{ group: "", resources: ["pods"] }] },
    { resource: "pods", subresource: "log" },
    false,
  ],
  [
    "a part",
    { resources: [{ group: "", resources: ["pods/log"] }] },
    { resource: "pods", subresource: "log" },
    true,
  ],
  [
    "all parts",
    { resources: [{ group: "", resources: ["pods/*"] }] },
    { resource: "pods", subresource: "log" },
    true,
  ],
  [
    "a part of anything",
    { resources: [{ group: "*", resources: ["*/log"] }] },
    { resource: "pods", subresource: "log" },
    true,
  ],
  ["a name", { resources: [{ group: "", resources: ["secrets"], resourceNames: ["t"] }] }, {}, false],
  ["a namespace", { namespaces: ["b"] }, {}, false],
  ["a path", { nonResourceURLs: ["/healthz*"] }, { isResource: false, path: "/healthz/ping" }, true],
  ["a path, not a resource", { nonResourceURLs: ["*"] }, {}, false],
];

for (const [title, rule, request, expected] of CASES) {
  test(`a rule of the policy fits ${title}: ${expected}`, (t) => {
    const { level } = AuditPolicy.from(policy({ level: "Metadata", ...rule })).ruleFor(
      jane,
      attributes(request),
    );
    t.is(level, expected ? "Metadata" : "None");
  });
}

test("a policy that can't be meant is rejected with the field and what it may be", (t) => {
  const refusal = (value: unknown) => t.throws(() => AuditPolicy.from(value))!.message;
  t.regex(
    refusal({ kind: "Policy", apiVersion: "audit.k8s.io/v1beta1" }),
    /expected apiVersion audit\.k8s\.io\/v1/,
  );
  t.regex(
    refusal(policy({ level: "Everything" })),
    /rules\[0\]\.level: "Everything" is no level; there are None/,
  );
  t.regex(
    refusal(policy({ level: "None", omitStages: ["Late"] })),
    /rules\[0\]\.omitStages: "Late" is no stage/,
  );
  const both = { level: "None", nonResourceURLs: ["/a"], resources: [{ group: "" }] };
  t.regex(refusal(policy(both)), /cannot apply to both regular resources and non-resource URLs/);
});

function requestOf(more: Partial<AuditedRequest> = {}): AuditedRequest {
  const uri = "/api/v1/namespaces/a/secrets";
  const from = { sourceIPs: ["127.0.0.1"], userAgent: "test", receivedAtMs: Date.UTC(2026, 0, 1) };
  return { auditId: "id", requestURI: uri, attributes: attributes(), user: jane, ...from, ...more };
}

const secret = {
  kind: "Secret",
  apiVersion: "v1",
  metadata: { name: "s", managedFields: [{ manager: "m" }] },
  data: { password: "aHVzaA==" },
} as unknown as KubernetesObject;

test("bodies are never recorded above the level that the policy allows", (t) => {
  const record = (rule: object): Record<string, unknown> => {
    const events: string[] = [];
    const sink = { write: (event: string) => events.push(event) > 0 };
    const audit = new Audit(AuditPolicy.from(policy(rule)), sink, new ManualClock());
    const begun = audit.begin(requestOf())!;
    begun.sent(secret);
    begun.respondedWith(() => secret);
    begun.responded(201);
    begun.reached("ResponseComplete");
    t.is(events.length, 1);
    return JSON.parse(events[0]!);
  };
  const metadata = record({ level: "Metadata" });
  t.false(JSON.stringify(metadata).includes("aHVzaA"));
  t.like(metadata, { stage: "ResponseComplete", responseStatus: { code: 201 }, user: { username: "jane" } });
  const request = record({ level: "Request" });
  t.deepEqual(request["requestObject"], secret);
  t.is(request["responseObject"], undefined);
  const both = record({ level: "RequestResponse", omitManagedFields: true });
  t.deepEqual((both["responseObject"] as KubernetesObject).metadata, { name: "s" });
});

function open(backends: Omit<AuditSettings, "policy">, clock: Clock = new SystemClock(), level = "Metadata") {
  const errors = { value: 0 };
  const family = (name: string) => ({ child: () => (name.endsWith("error_total") ? errors : { value: 0 }) });
  const meter: Meter = {
    counter: family,
    gauge: family,
    histogram: () => ({ child: () => ({ observe() {} }) }),
  };
  return {
    ...openAudit({ policy: policy({ level }), ...backends }, clock, silent, meter),
    lost: () => errors.value,
  };
}

async function webhookAt(server: Server) {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    endpoint: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` },
    mode: "batch",
    bufferEvents: 10,
    batchEvents: 3,
    batchWaitMs: 60_000,
    batchesPerSecond: 0,
    batchBurst: 1,
    initialBackoffMs: 1,
  } as const;
}

const LIMITS = { bytesMax: 0, filesMax: 0, daysMax: 0, compress: false };

test("events are lines of a file, and files of a size follow each other up to a number", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  const path = join(folder, "logs", "audit.log");
  const clock = new ManualClock();
  const log = {
    path,
    mode: "blocking-strict",
    bufferEvents: 1,
    ...LIMITS,
    bytesMax: 1_000,
    filesMax: 2,
  } as const;
  const { audit, close } = open({ log }, clock);
  for (let i = 0; i < 9; i++) {
    clock.advance(1_000);
    const isKept = await audit.begin(requestOf({ auditId: `id-${i}` }))!.reached("ResponseComplete");
    t.true(isKept);
  }
  await close();
  const files = (await readdir(join(folder, "logs"))).sort();
  t.is(files.length, 3);
  t.regex(files[0]!, /^audit-2026-01-01T00-00-0\d\.000\.log$/);
  const last = (await readFile(path, "utf8")).trimEnd().split("\n");
  t.is(JSON.parse(last.at(-1)!).auditID, "id-8");
  await rm(folder, { recursive: true });
});

test("events that nobody waits for are written together, and none is left behind at the end", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  const path = join(folder, "audit.log");
  const clock = new ManualClock();
  const log = { path, mode: "batch", bufferEvents: 3, ...LIMITS } as const;
  const { audit, close } = open({ log }, clock);
  const record = async (auditId: string) => audit.begin(requestOf({ auditId }))!.reached("ResponseComplete");
  for (const id of ["a", "b"]) t.true(await record(id));
  clock.advance(10);
  t.true(await record("c"));
  await close();
  const lines = (await readFile(path, "utf8")).trimEnd().split("\n");
  t.deepEqual(
    lines.map((line) => JSON.parse(line).auditID),
    ["a", "b", "c"],
  );
  await rm(folder, { recursive: true });
});

test("in blocking mode an event is in the file before its turn ends, also after a move of it", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const path = join(folder, "audit.log");
  const { audit, close } = open(
    { log: { path, mode: "blocking", bufferEvents: 1, ...LIMITS } },
    new ManualClock(),
  );
  let count = 0;
  const isWrittenAtOnce = async () => {
    const auditId = `id-${count++}`;
    audit.begin(requestOf({ auditId }))!.reached("ResponseComplete");
    await new Promise(process.nextTick);
    return existsSync(path) && readFileSync(path, "utf8").includes(`"${auditId}"`);
  };
  for (const moved of ["a.log", "b.log"]) {
    // Until the file is open.
    for (let inRow = 0; inRow < 20; await pause(1)) inRow = (await isWrittenAtOnce()) ? inRow + 1 : 0;
    renameSync(path, join(folder, moved));
  }
  await close();
  const all = ["a.log", "b.log"].map((name) => readFileSync(join(folder, name), "utf8")).join("");
  t.is(all.trimEnd().split("\n").length, count);
});

test("where nothing may happen unrecorded, an event that can't be written is told", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  // The folder itself has the file's name.
  const log = { path: folder, mode: "blocking-strict", bufferEvents: 1, ...LIMITS } as const;
  const { audit, lost, close } = open({ log });
  t.false(await audit.begin(requestOf())!.reached("RequestReceived"));
  t.is(lost(), 1);
  await close();
  await rm(folder, { recursive: true });
});

test("a server gets events many at a time, and again after it failed", async (t) => {
  const lists: { items: { auditID: string }[] }[] = [];
  let fails = 1;
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => {
      body += chunk;
    });
    request.on("end", () => {
      if (fails-- > 0) response.writeHead(503).end("busy");
      else {
        lists.push(JSON.parse(body));
        response.end("ok");
      }
    });
  });
  const webhook = await webhookAt(server);
  const { audit, lost, close } = open({ webhook });
  for (let i = 0; i < 4; i++) audit.begin(requestOf({ auditId: `id-${i}` }))!.reached("ResponseComplete");
  await close();
  server.close();
  t.deepEqual(lists.map(({ items }) => items.length).sort(), [1, 3]);
  t.is(lost(), 0);
});

test("a server that takes no events keeps requests from happening in strict mode alone", async (t) => {
  const server = createServer((_request, response) => response.writeHead(500).end());
  t.teardown(() => server.close());
  const webhook = await webhookAt(server);
  for (const mode of ["blocking", "blocking-strict"] as const) {
    const { audit, lost, close } = open({ webhook: { ...webhook, mode } }, new ManualClock());
    t.is(await audit.begin(requestOf())!.reached("RequestReceived"), mode === "blocking");
    t.is(lost(), 1);
    await close();
  }
});

test("large events lose their bodies where that is asked for, and legacy lines have none", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const written = async (name: string, more: Partial<AuditSettings["log"]>) => {
    const log = { path: join(folder, name), mode: "blocking", bufferEvents: 1, ...LIMITS, ...more } as const;
    const { audit, close } = open({ log }, new ManualClock(), "Request");
    const record = audit.begin(requestOf({ auditId: "a", userAgent: 'say "x"' }))!;
    record.sentPatch(Buffer.from(JSON.stringify({ text: "x".repeat(2_000) })));
    await record.reached("RequestReceived");
    await close();
    return readFile(log.path, "utf8");
  };
  t.truthy(JSON.parse(await written("whole", { eventBytesMax: 4_000 })).requestObject);
  t.like(JSON.parse(await written("short", { eventBytesMax: 1_000 })), {
    auditID: "a",
    requestObject: undefined,
    annotations: { "audit.k8s.io/truncated": "true" },
  });
  const line = await written("legacy", { format: "legacy" });
  t.regex(line, /^\S+ AUDIT: id="a" stage="RequestReceived" .* user-agent="say \\"x\\"" .*"<deferred>"\n$/);
});

test("a long user agent is cut, so that truncation does not drop the event", (t) => {
  const events: string[] = [];
  const sink = { write: (event: string) => events.push(event) > 0 };
  const audit = new Audit(AuditPolicy.from(policy({ level: "Metadata" })), sink, new ManualClock());
  audit.begin(requestOf({ userAgent: "x".repeat(200_000) }))!.reached("ResponseComplete");
  t.true(JSON.parse(events[0]!).userAgent === `${"x".repeat(1_024)}...TRUNCATED`);
});

test("a list that is too large is recorded without its body, and is not read to its end", async (t) => {
  const events: string[] = [];
  const sink = { write: (event: string) => events.push(event) > 0 };
  const rule = { level: "RequestResponse", omitManagedFields: true };
  const audit = new Audit(AuditPolicy.from(policy(rule)), sink, new ManualClock());
  const recorded = async (item: KubernetesObject, count: number, bytes: number) => {
    let read = 0;
    const items = async function* () {
      for (; read < count; read++) yield item;
    };
    const record = audit.begin(requestOf())!;
    await record.respondedWithList({ kind: "SecretList", apiVersion: "v1", metadata: {} }, items(), bytes);
    record.reached("ResponseComplete");
    return { ...JSON.parse(events.at(-1)!), read };
  };
  const truncated = { responseObject: undefined, annotations: { "audit.k8s.io/truncated": "true" } };
  t.like(await recorded({ ...secret, text: "x".repeat(40 << 20) }, 20, 0), { ...truncated, read: 2 });
  t.like(await recorded(secret, 20, 200 << 20), { ...truncated, read: 0 });
  const plain = { ...secret, metadata: { name: "s" } };
  t.deepEqual((await recorded(secret, 2, 100)).responseObject.items, [plain, plain]);
});

const LARGE_ITEMS = ["\u202e", "😀", "x", "y"].map((mark) => ({ text: mark.padEnd(700_000, "z") }));
const LARGE_LIST = { kind: "List", apiVersion: "v1", metadata: {} };

async function recordLargeList(audit: Audit): Promise<boolean> {
  const record = audit.begin(requestOf({ userAgent: "\u202e" }))!;
  await record.respondedWithList(LARGE_LIST, Readable.from(LARGE_ITEMS), 0);
  return record.reached("ResponseComplete");
}

test("a large list reaches its sink in chunks, never as one string", async (t) => {
  const events: AuditEvent[] = [];
  const sink = { write: (event: AuditEvent) => events.push(event) > 0 };
  const audit = new Audit(AuditPolicy.from(policy({ level: "RequestResponse" })), sink, new ManualClock());
  await recordLargeList(audit);
  t.like(events[0], { chunks: { length: 2 } });
});

for (const truncates of ["log", "webhook"]) {
  test(`a large list is whole in one backend while the ${truncates} truncates it`, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
    t.teardown(() => rm(folder, { recursive: true }));
    let sent: unknown;
    const server = createServer(async (request, response) => {
      [sent] = ((await json(request)) as { items: unknown[] }).items;
      response.end();
    });
    t.teardown(() => server.close().closeAllConnections());
    const limitOf = (name: string) => (name === truncates ? { eventBytesMax: 2_000 } : {});
    const path = join(folder, "log");
    const log = { ...LIMITS, path, mode: "blocking-strict", bufferEvents: 1, ...limitOf("log") } as const;
    const webhook = { ...(await webhookAt(server)), mode: "blocking-strict", ...limitOf("webhook") } as const;
    const { audit, close } = open({ log, webhook }, new SystemClock(), "RequestResponse");
    t.teardown(close);
    t.true(await recordLargeList(audit));
    const line = await readFile(path, "utf8");
    t.false(line.includes("\u202e"));
    const [short, whole] = truncates === "log" ? [JSON.parse(line), sent] : [sent, JSON.parse(line)];
    t.like(short, { responseObject: undefined, annotations: { "audit.k8s.io/truncated": "true" } });
    t.true(isDeepStrictEqual(whole.responseObject, { ...LARGE_LIST, items: LARGE_ITEMS }));
  });
}

test("a list is read no further than a backend keeps it", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-audit-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const log = { ...LIMITS, path: join(folder, "log"), mode: "batch", bufferEvents: 10 } as const;
  const itemsRead = async (more: { eventBytesMax?: number; format?: "legacy" }) => {
    const { audit, close } = open({ log: { ...log, ...more } }, new SystemClock(), "RequestResponse");
    let read = 0;
    const items = async function* () {
      while (read++ < 19) yield { ...secret, text: "x".repeat(1_000) };
    };
    await audit.begin(requestOf())!.respondedWithList({ ...secret, kind: "SecretList" }, items(), 0);
    await close();
    return read;
  };
  t.is(await itemsRead({}), 20);
  t.is(await itemsRead({ eventBytesMax: 2_000 }), 2);
  t.is(await itemsRead({ format: "legacy" }), 1);
});

test("a slip in a rule does not silently make it hold for everybody", (t) => {
  t.throws(() => AuditPolicy.from(policy({ level: "None", users: "jane" })), {
    message: 'field "rules[0].users" must be a list, not a text',
  });
  t.deepEqual(AuditPolicy.from(policy({ level: "None", user: ["jane"] })).warnings, [
    'unknown field "rules[0].user"',
  ]);
});
