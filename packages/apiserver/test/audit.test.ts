import { EventEmitter, once } from "node:events";
import { Audit, AuditPolicy } from "@quorate/audit";
import { SystemClock } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import { ApiClient, type Json } from "./support/api-client.ts";
import type { KeyPair } from "./support/certificates.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

test("every request leaves an event with who, what and the response, the rejected ones too", async (t) => {
  const events: Json[] = [];
  const sink = { write: (event: string) => events.push(JSON.parse(event)) > 0 };
  const policy = {
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    omitStages: ["RequestReceived"],
    rules: [{ level: "None", nonResourceURLs: ["/healthz"] }, { level: "RequestResponse" }],
  };
  const server = await startTestServer({
    audit: new Audit(AuditPolicy.from(policy), sink, new SystemClock()),
  });
  try {
    const clientOf = (credentials?: KeyPair) => new ApiClient(server.server.url, server.ca, credentials);
    const admin = clientOf(server.admin);
    const jane = clientOf(await server.issue("O=dev, CN=jane"));
    const nobody = clientOf();
    await admin.get("/healthz");
    await admin.post(CONFIG_MAPS, configMap("audited"));
    await jane.get(`${CONFIG_MAPS}/audited`);
    await nobody.get(CONFIG_MAPS, { authorization: "Bearer nobody's" });
    await admin.get(`${CONFIG_MAPS}?watch=1&timeoutSeconds=1`);
    const path = `${CONFIG_MAPS}/audited`;
    const config = "{apiVersion: v1, kind: ConfigMap, data: {a: b}}";
    await admin.request("PATCH", `${path}?fieldManager=ann`, config, {
      "content-type": "application/apply-patch+yaml",
    });
    await admin.get(CONFIG_MAPS);
    await admin.request("DELETE", path, { gracePeriodSeconds: 0 });
    t.like(events.splice(-3), [
      { requestObject: { data: { a: "b" } } },
      { responseObject: { kind: "ConfigMapList", items: [{ data: { a: "b" } }] } },
      { requestObject: { kind: "DeleteOptions", gracePeriodSeconds: 0 } },
    ]);
    for (const client of [admin, jane, nobody]) client.close();
    const told = events.map(({ stage, verb, user, responseStatus, objectRef }) => {
      return [stage, verb, user.username, responseStatus.code, objectRef.name];
    });
    t.deepEqual(told, [
      ["ResponseComplete", "create", "admin", 201, "audited"],
      ["ResponseComplete", "get", "jane", 403, "audited"],
      ["ResponseStarted", "list", undefined, 401, undefined],
      ["ResponseStarted", "watch", "admin", 200, undefined],
      ["ResponseComplete", "watch", "admin", 200, undefined],
    ]);
    t.is(events[2]!["responseStatus"].message, "Authentication failed, attempted: bearer");
    t.is(events[0]!["requestObject"].metadata.name, "audited");
    t.truthy(events[0]!["responseObject"].metadata.uid);
    t.deepEqual(events[1]!["annotations"]["authorization.k8s.io/decision"], "forbid");
  } finally {
    await server.close();
  }
});

async function startAudited(t: ExecutionContext, rule: object, sink: ConstructorParameters<typeof Audit>[1]) {
  const policy = AuditPolicy.from({ apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [rule] });
  const server = await startTestServer({ audit: new Audit(policy, sink, new SystemClock()) });
  const admin = new ApiClient(server.server.url, server.ca, server.admin);
  t.teardown(() => {
    admin.close();
    return server.close();
  });
  return { server, admin };
}

test("an event has a Table or metadata as they were sent, without the objects' data", async (t) => {
  const events: string[] = [];
  const rule = { level: "RequestResponse", verbs: ["get", "list"], omitManagedFields: true };
  const { admin } = await startAudited(t, rule, { write: (event: string) => events.push(event) > 0 });
  await admin.post(CONFIG_MAPS, { ...configMap("a"), data: { key: "confidential" } });
  for (const [path, form] of [
    [CONFIG_MAPS, "Table"],
    [CONFIG_MAPS, "PartialObjectMetadataList"],
    [`${CONFIG_MAPS}/a`, "Table"],
    [`${CONFIG_MAPS}/a`, "PartialObjectMetadata"],
  ] as const) {
    await admin.get(path, { accept: `application/json;as=${form};g=meta.k8s.io;v=v1` });
    const { responseObject } = JSON.parse(events.at(-1)!);
    t.is(responseObject.kind, form);
    const object = responseObject.rows?.[0].object ?? responseObject.items?.[0] ?? responseObject;
    t.like(object, { kind: "PartialObjectMetadata", metadata: { name: "a", managedFields: undefined } });
    t.notRegex(events.at(-1)!, /confidential/);
  }
});

test("an event has a Scale as the Table that was sent", async (t) => {
  const events: string[] = [];
  const rule = { level: "RequestResponse", verbs: ["get"] };
  const { admin } = await startAudited(t, rule, { write: (event: string) => events.push(event) > 0 });
  const path = "/api/v1/namespaces/default/replicationcontrollers";
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
  t.is((await admin.post(path, { metadata: { name: "a" }, spec: { template } })).status, 201);
  await admin.get(`${path}/a/scale`, { accept: "application/json;as=Table;g=meta.k8s.io;v=v1" });
  t.is(JSON.parse(events.at(-1)!).responseObject.kind, "Table");
});

/** A blocking backend: each event is emitted with the function that acknowledges it. */
function blockingSink() {
  const written = new EventEmitter();
  const write = (event: string) =>
    new Promise<boolean>((resolve) => written.emit("event", JSON.parse(event), resolve));
  const next = () => once(written, "event") as Promise<[Json, (isKept: boolean) => void]>;
  return { sink: { write, holdsResponses: true }, written, next };
}

test("with a blocking webhook a write is acknowledged only after its last event", async (t) => {
  const { sink, written, next } = blockingSink();
  const rule = { level: "Metadata", verbs: ["create"], omitStages: ["RequestReceived"] };
  const { admin } = await startAudited(t, rule, sink);
  const order: string[] = [];
  written.on("event", ({ stage, responseStatus }) => order.push(`${stage} ${responseStatus.code}`));
  const created = admin.post(CONFIG_MAPS, configMap("a")).then(({ status }) => order.push(`${status}`));
  const [, acknowledge] = await next();
  await admin.get(`${CONFIG_MAPS}/a`);
  order.push("acknowledged");
  acknowledge(true);
  await created;
  t.deepEqual(order, ["ResponseComplete 201", "acknowledged", "201"]);
});

for (const [what, method, accept] of [
  ["a list", "GET", "application/json"],
  ["a Table", "GET", "application/json;as=Table;g=meta.k8s.io;v=v1"],
  ["the deletion of a collection", "DELETE", "application/json"],
] as const) {
  test(`with a blocking webhook ${what} ends only after its last event`, async (t) => {
    const { sink, written, next } = blockingSink();
    const rule = { level: "Metadata", verbs: ["list", "deletecollection"], omitStages: ["RequestReceived"] };
    const { admin } = await startAudited(t, rule, sink);
    await admin.post(CONFIG_MAPS, configMap("a"));
    const order: string[] = [];
    written.on("event", ({ stage }) => order.push(stage));
    const sent = admin.request(method, CONFIG_MAPS, undefined, { accept });
    const ended = sent.then(({ status }) => order.push(`${status}`));
    const [, acknowledge] = await next();
    await admin.get(`${CONFIG_MAPS}/a`);
    order.push("acknowledged");
    acknowledge(true);
    await ended;
    await admin.get(`${CONFIG_MAPS}/a`);
    t.deepEqual(order, ["ResponseComplete", "acknowledged", "200"]);
  });
}

test("a request whose client left before it ran is not recorded as a success", async (t) => {
  const { sink, next } = blockingSink();
  const { admin } = await startAudited(t, { level: "Metadata", verbs: ["delete"] }, sink);
  const stream = admin.open("DELETE", `${CONFIG_MAPS}/a`).on("error", () => {});
  const [, acknowledge] = await next();
  stream.close(8);
  await admin.get(CONFIG_MAPS);
  acknowledge(true);
  const [event] = await next();
  t.like(event, { stage: "ResponseComplete", responseStatus: { code: 504, reason: "Timeout" } });
});

test("the 500 for a lost event does not wait for the webhook again", async (t) => {
  const { sink, next } = blockingSink();
  const { admin } = await startAudited(t, { level: "Metadata", verbs: ["create"] }, sink);
  const created = admin.post(CONFIG_MAPS, configMap("a"));
  const [, acknowledge] = await next();
  acknowledge(false);
  t.is((await created).status, 500);
});
