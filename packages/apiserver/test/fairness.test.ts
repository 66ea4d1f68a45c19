import { once } from "node:events";
import type { ClientHttp2Stream } from "node:http2";
import { ALLOW, type Authorizer, NO_OPINION, SUPERUSER_GROUP } from "@quorate/auth";
import type { ExecutionContext } from "ava";
import { ApiClient, responseOf } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap, PROTOBUF } from "./support/objects.ts";
import { type ServerContext, testWithServer } from "./support/with-server.ts";

/** Everybody may do everything but look into flow control, which is the administrators'. */
const openToAll: Authorizer = {
  authorize: (user, { path }) =>
    path.startsWith("/debug/") && !user.groups.some((group) => group === SUPERUSER_GROUP || group === "ops")
      ? NO_OPINION
      : ALLOW,
  rulesOf: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};

/** So few seats that a level with one share has one. */
const limits = { readingInFlightMax: 3, mutatingInFlightMax: 2, requestTimeoutMs: 8_000 };
const test = testWithServer({ authorizer: openToAll, limits });
type Context = ExecutionContext<ServerContext>;

const FLOWS = "/apis/flowcontrol.apiserver.k8s.io/v1";
const DUMPS = "/debug/api_priority_and_fairness";

function schemaFor(name: string, user: string, level = name) {
  const everything = {
    verbs: ["*"],
    apiGroups: ["*"],
    resources: ["*"],
    namespaces: ["*"],
    clusterScope: true,
  };
  return {
    kind: "FlowSchema",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1",
    metadata: { name },
    spec: {
      priorityLevelConfiguration: { name: level },
      matchingPrecedence: 100,
      distinguisherMethod: { type: "ByUser" },
      rules: [{ subjects: [{ kind: "User", user: { name: user } }], resourceRules: [everything] }],
    },
  };
}

function levelOf(name: string, shares: number, queueLengthLimit = 1) {
  return {
    kind: "PriorityLevelConfiguration",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1",
    metadata: { name },
    spec: {
      type: "Limited",
      limited: {
        nominalConcurrencyShares: shares,
        borrowingLimitPercent: 0,
        limitResponse: { type: "Queue", queuing: { queues: 1, handSize: 1, queueLengthLimit } },
      },
    },
  };
}

async function clientOf({ started }: ServerContext, subject: string): Promise<ApiClient> {
  return new ApiClient(started.server.url, started.ca, await started.issue(subject));
}

/** The level's uid once `client` is counted there. */
async function untilClassified(client: ApiClient, uid: string): Promise<void> {
  for (;;) {
    const { headers } = await client.get(CONFIG_MAPS);
    if (headers["x-kubernetes-pf-prioritylevel-uid"] === uid) return;
  }
}

/** A level of one seat for the user, in which one request may wait. */
async function narrowLevel(t: Context, user: string): Promise<ApiClient> {
  const { admin } = t.context;
  const level = await admin.post(`${FLOWS}/prioritylevelconfigurations`, levelOf(user, 1));
  t.is(level.status, 201, level.text);
  t.is((await admin.post(`${FLOWS}/flowschemas`, schemaFor(user, user))).status, 201);
  return clientOf(t.context, `CN=${user}`);
}

/** A write that holds its seat until `end` is called. */
function slowWrite(client: ApiClient, name: string): { stream: ClientHttp2Stream; end: () => void } {
  const body = JSON.stringify(configMap(name));
  const stream = client.session.request({
    ":method": "POST",
    ":path": CONFIG_MAPS,
    "content-type": "application/json",
  });
  stream.write(body.slice(0, 5));
  return { stream, end: () => stream.end(body.slice(5)) };
}

test("every response names its flow schema and priority level", async (t: Context) => {
  const { admin } = t.context;
  const level = await admin.post(`${FLOWS}/prioritylevelconfigurations`, levelOf("noxu", 1));
  const schema = await admin.post(`${FLOWS}/flowschemas`, schemaFor("noxu", "noxu"));
  const noxu = await clientOf(t.context, "CN=noxu");
  await untilClassified(noxu, level.json.metadata.uid);
  const answer = await noxu.get(`${CONFIG_MAPS}/absent`);
  t.is(answer.status, 404);
  t.is(answer.headers["x-kubernetes-pf-flowschema-uid"], schema.json.metadata.uid);
  const other = await clientOf(t.context, "CN=foo");
  t.true("x-kubernetes-pf-flowschema-uid" in (await other.get(CONFIG_MAPS)).headers);
  noxu.close();
  other.close();
});

test("what finds no seat waits, then is rejected, and both say why", async (t: Context) => {
  const { admin } = t.context;
  const jane = await narrowLevel(t, "jane");
  const { json } = await admin.get(`${FLOWS}/prioritylevelconfigurations/jane`);
  await untilClassified(jane, json.metadata.uid);
  const first = slowWrite(jane, "first");
  const held = responseOf(first.stream);
  const running = async () => {
    const { text } = await admin.get(`${DUMPS}/dump_requests`);
    return text.split("\n").filter((line) => line.startsWith("jane,")).length;
  };
  while ((await running()) < 1);
  const second = jane.get(CONFIG_MAPS);
  while ((await running()) < 2);
  const refused = await jane.get(CONFIG_MAPS);
  t.is(refused.status, 429);
  t.is(refused.text, "Too many requests, please try again later.\n");
  t.is(refused.headers["retry-after"], "1");
  t.is(refused.headers["x-quorate-flow"], "waited=0.000, ahead=1, own=1, refused=queue-full");
  const details = await admin.get(`${DUMPS}/dump_requests?includeRequestDetails=1`);
  t.regex(
    details.text,
    /^jane, +jane, +0, +0, +jane, .* list, +\/api\/v1\/namespaces\/default\/configmaps,/m,
  );
  first.end();
  t.is((await held).status, 201);
  const waited = await second;
  t.is(waited.status, 200);
  t.regex(String(waited.headers["x-quorate-flow"]), /^waited=\d+\.\d{3}, ahead=0, own=0$/);
  const levels = await admin.get(`${DUMPS}/dump_priority_levels`);
  t.regex(levels.text, /^jane, +0, +true, +false, +0, +0, +\d+, +1, +0, +0$/m);
  const metrics = (await admin.get("/metrics")).text;
  const labels = 'priority_level="jane",flow_schema="jane",reason="queue-full"';
  t.true(metrics.includes(`apiserver_flowcontrol_rejected_requests_total{${labels}} 1\n`));
  jane.close();
});

test("names of others are told to those who may see them elsewhere", async (t: Context) => {
  const { admin } = t.context;
  await narrowLevel(t, "joe").then((client) => client.close());
  const { json } = await admin.get(`${FLOWS}/prioritylevelconfigurations/joe`);
  const joe = await clientOf(t.context, "O=ops, CN=joe");
  await untilClassified(joe, json.metadata.uid);
  const first = slowWrite(joe, "of-joe");
  const held = responseOf(first.stream);
  const state = async () => {
    const views = (await admin.get(`${DUMPS}/state`)).json;
    return views[0].levels.find(({ name }: { name: string }) => name === "joe");
  };
  while ((await state()).running < 1);
  const second = joe.get(CONFIG_MAPS);
  while ((await state()).waiting < 1);
  first.end();
  await held;
  t.regex(String((await second).headers["x-quorate-flow"]), /, level="joe", behind="joe"$/);
  joe.close();
});

test("a client that goes while it waits leaves nothing behind", async (t: Context) => {
  const { admin } = t.context;
  const ann = await narrowLevel(t, "ann");
  const { json } = await admin.get(`${FLOWS}/prioritylevelconfigurations/ann`);
  await untilClassified(ann, json.metadata.uid);
  const first = slowWrite(ann, "of-ann");
  const held = responseOf(first.stream);
  const inLine = async () => {
    const { text } = await admin.get(`${DUMPS}/dump_priority_levels`);
    return /^ann, .*$/m.exec(text)![0].split(/, */);
  };
  while ((await inLine())[5] !== "1");
  const waiting = ann.open("GET", CONFIG_MAPS);
  waiting.on("error", () => {});
  while ((await inLine())[4] !== "1");
  waiting.close();
  while ((await inLine())[4] !== "0");
  t.is((await inLine())[9], "1");
  first.end();
  t.is((await held).status, 201);
  t.is((await inLine())[5], "0");
  ann.close();
});

test("a watch takes a seat only while it starts", async (t: Context) => {
  const { admin } = t.context;
  const eve = await narrowLevel(t, "eve");
  const { json } = await admin.get(`${FLOWS}/prioritylevelconfigurations/eve`);
  await untilClassified(eve, json.metadata.uid);
  const watches = [1, 2, 3].map(() => eve.open("GET", `${CONFIG_MAPS}?watch=1`));
  await Promise.all(watches.map((watch) => once(watch, "response")));
  t.is((await eve.get(CONFIG_MAPS)).status, 200);
  for (const watch of watches) watch.close();
  eve.close();
});

test("large responses that are sent as a whole come whole", async (t: Context) => {
  const { admin } = t.context;
  const path = "/api/v1/namespaces/kube-public/configmaps";
  const data = { large: "x".repeat(200_000) };
  for (let i = 0; i < 5; i++) await admin.post(path, configMap(`large-${i}`, data));
  const { bytes, headers } = await admin.get(path, { accept: PROTOBUF });
  t.is(Number(headers["content-length"]), bytes.length);
  t.true(bytes.length > 1_000_000);
  t.is(bytes.toString("latin1").match(/x{200000}/g)?.length, 5);
});
