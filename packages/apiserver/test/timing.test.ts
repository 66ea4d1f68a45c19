import type { RequestRecord } from "../src/index.ts";
import type { ApiClient } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { WebhookServer } from "./support/webhook-server.ts";
import { testWithServer } from "./support/with-server.ts";

/** None is slow by itself: what is kept was asked for. */
const test = testWithServer({ limits: { slowRequestMs: 60_000 } });
const WHY = { "x-quorate-why": "1" };

async function recordsOf(admin: ApiClient, auditId: unknown): Promise<readonly RequestRecord[]> {
  return (await admin.get(`/debug/slow_requests?auditID=${encodeURIComponent(String(auditId))}`)).json;
}

test("a write's time is shared out among all that it waited for", async (t) => {
  const { started, admin } = t.context;
  const hooks = await WebhookServer.open(started);
  t.teardown(() => hooks.close());
  await hooks.configure(admin, "Validating", "timed", { path: "/timed", judge: () => ({ allowed: true }) });
  const object = { ...configMap("timed"), metadata: { name: "timed", labels: { about: "timed" } } };
  const { status, headers } = await admin.post(CONFIG_MAPS, object, WHY);
  t.is(status, 201);
  const [record, ...more] = await recordsOf(admin, headers["audit-id"]);
  t.is(more.length, 0);
  t.like(record, { method: "POST", uri: CONFIG_MAPS, verb: "create", code: 201, user: "admin" });
  const names = record!.stages.map(({ name }) => name);
  for (const name of ["identification", "body", "work", "admission", "store"] as const) {
    t.true(names.includes(name), name);
  }
  const sum = record!.stages.reduce((total, { ms }) => total + ms, 0);
  t.true(Math.abs(sum - record!.tookMs) < 0.001, "the parts are the whole");
  const call = record!.calls.find(({ kind }) => kind === "webhook")!;
  t.is(call.name, "timed.hooks.example.com");
  t.true(call.ms > 0 && call.ms <= record!.stages.find(({ name }) => name === "admission")!.ms);
  t.true(record!.connection!.ageMs >= record!.connection!.handshakeMs);
  t.is(record!.flow!.schema, "exempt");
});

// Serial: it counts the records twice, and other tests add some.
test.serial("reads say what the store and the cache took, and rejections whom they were for", async (t) => {
  const { started, admin } = t.context;
  const list = await admin.get(`${CONFIG_MAPS}?limit=5&access_token=secret`, WHY);
  const [listed] = await recordsOf(admin, list.headers["audit-id"]);
  t.is(listed!.uri, `${CONFIG_MAPS}?limit=5&access_token=...`);
  const names = listed!.stages.map(({ name }) => name);
  t.true(names.includes("store") && names.includes("cache"));
  const refused = await admin.get("/api/v1/nonsense", WHY);
  t.is((await recordsOf(admin, refused.headers["audit-id"]))[0]!.code, 404);
  t.is(started.server.requests().length, (await admin.get("/debug/slow_requests")).json.length);
});

test("nobody is told of requests that nobody asked about", async (t) => {
  const { admin } = t.context;
  const { headers } = await admin.get(CONFIG_MAPS);
  t.deepEqual(await recordsOf(admin, headers["audit-id"]), []);
});
