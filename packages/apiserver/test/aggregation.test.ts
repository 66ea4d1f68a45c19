import { once } from "node:events";
import { request as secureRequest } from "node:https";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { mock } from "node:test";
import { SystemClock, seededRandom, silent } from "@quorate/base";
import anyTest, { type TestFn } from "ava";
import { Aggregator } from "../src/aggregation/aggregator.ts";
import { ApiServices } from "../src/aggregation/api-services.ts";
import { identityHeaders } from "../src/aggregation/identity-headers.ts";
import { RemoteServers } from "../src/index.ts";
import { Backend } from "../src/proxy/backend.ts";
import { readResponse } from "../src/proxy/read-response.ts";
import { ApiClient, type Json } from "./support/api-client.ts";
import { issueCa, issueCertificate } from "./support/certificates.ts";
import { type ExtensionServer, GROUP, startExtensionServer } from "./support/extension-server.ts";
import { startTestServer, type TestServer } from "./support/test-server.ts";

interface Context {
  readonly started: TestServer;
  readonly client: ApiClient;
  readonly extension: ExtensionServer;
}

const test = anyTest as TestFn<Context>;
const API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
const TOYS = `/apis/${GROUP}/v1/namespaces/default/toys`;
const AGGREGATED = { accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList" };

let close: () => Promise<void> = async () => {};

function apiService(name: string, priority: number): Json {
  const [version, ...group] = name.split(".");
  const spec = {
    ...{ group: group.join("."), version, groupPriorityMinimum: priority, versionPriority: 15 },
    ...{ service: { namespace: "default", name: "toys" }, insecureSkipTLSVerify: true },
  };
  return { kind: "APIService", apiVersion: "apiregistration.k8s.io/v1", metadata: { name }, spec };
}

function condition(status: "True" | "False", reason: string): Json {
  const time = "2026-01-01T00:00:00Z";
  const one = { type: "Available", status, reason, message: reason, lastTransitionTime: time };
  return { status: { conditions: [one] } };
}

test.before(async (t) => {
  let port = 0;
  const reached: string[] = [];
  const started = await startTestServer({
    connect: async (host, wanted) => {
      reached.push(`${host}:${wanted}`);
      return connect(port, "127.0.0.1");
    },
  });
  const extension = await startExtensionServer(await started.issue("CN=toys"));
  port = extension.port;
  const client = new ApiClient(started.server.url, started.ca, started.admin);
  const ports = [{ name: "https", port: 443 }];
  const service = { kind: "Service", apiVersion: "v1", metadata: { name: "toys" }, spec: { ports } };
  t.is((await client.post("/api/v1/namespaces/default/services", service)).status, 201);
  t.is((await client.post(API_SERVICES, apiService(`v1.${GROUP}`, 1500))).status, 201);
  t.context = { started, client, extension };
  close = async () => {
    client.close();
    await started.close();
    extension.close();
  };
  const before = await client.get(TOYS);
  t.is(before.status, 503);
  t.is(before.json.message, `service unavailable: APIService "v1.${GROUP}" has not been looked at yet`);
  await client.patch(`${API_SERVICES}/v1.${GROUP}/status`, "merge", condition("True", "Passed"));
});
test.after.always(() => close());

test.serial("another server can only read path and query as they were authorized", async (t) => {
  const { client } = t.context;
  const forwarded = async (url: string) => (await client.get(url)).json.url;
  const selected = `${TOYS}?fieldSelector=metadata.name=a,b!=`;
  t.is(await forwarded(`${selected};%zz%20#`), `${selected}%3B%25zz%20%23`);
  t.is(await forwarded(`${TOYS}%2Fa%2Fproxy/b%2Fc`), `${TOYS}/a/proxy/b%2Fc`);
  t.is((await client.get(`${selected}${"&".repeat(10_000)}`)).status, 400);
  t.is((await client.get(`${TOYS}/a/%2e%2e/../../other/toys`)).status, 404);
  t.is((await client.get(`/${TOYS}`)).status, 404);
  t.is((await client.delete(`/apis/${GROUP}/v1/watch/toys`)).status, 405);
});

test("a server is believed by its CA, and by the name of its service", async (t) => {
  const ca = await issueCa("toys-ca");
  const identity = await issueCertificate(ca, "CN=toys", "toys.default.svc");
  const extension = await startExtensionServer(identity);
  t.teardown(extension.close);
  const tls = { ca: ca.cert, serverName: "toys.default.svc" };
  const request = { method: "GET", path: `/apis/${GROUP}/v1`, headers: { host: "toys" }, hasBody: false };
  const ask = async (changed: object) => {
    const backend = new Backend({ host: "127.0.0.1", port: extension.port, tls: { ...tls, ...changed } });
    t.teardown(() => backend.close());
    return (await readResponse(backend, request, { limitMs: 60_000, bytesMax: 1e6 })).status;
  };
  t.is(await ask({}), 200);
  await t.throwsAsync(ask({ serverName: "toys.other.svc" }), { message: /toys\.other\.svc/ });
  await t.throwsAsync(ask({ ca: t.context.started.ca }), { message: /certificate/ });
  t.is(await ask({ ca: t.context.started.ca, skipsVerification: true }), 200);
});

test("a watch of another server ends in good order with this one", async (t) => {
  const extension = await startExtensionServer(await t.context.started.issue("CN=toys"));
  t.teardown(extension.close);
  const own = await startTestServer({ connect: async () => connect(extension.port, "127.0.0.1") });
  const client = new ApiClient(own.server.url, own.ca, own.admin);
  t.teardown(() => client.close());
  const ports = [{ port: 443 }];
  const service = { kind: "Service", apiVersion: "v1", metadata: { name: "toys" }, spec: { ports } };
  await client.post("/api/v1/namespaces/default/services", service);
  await client.post(API_SERVICES, apiService(`v1.${GROUP}`, 1500));
  await client.patch(`${API_SERVICES}/v1.${GROUP}/status`, "merge", condition("True", "Passed"));
  const stream = client.open("GET", `${TOYS}?watch=1`);
  await once(stream, "data");
  const ended = once(stream, "end");
  const stopped = own.server.stop({ graceMs: 60_000 });
  await ended;
  await stopped;
  t.is(stream.rstCode, 0);
  await own.close();
});

test.serial("a request goes to the server of its group, on behalf of who asks", async (t) => {
  const { client, started } = t.context;
  const { status, json } = await client.get(`${TOYS}?limit=5`, {
    "impersonate-user": "jane",
    "impersonate-group": "system:masters",
    "audit-id": "a",
  });
  t.is(status, 200);
  t.is(json.url, `${TOYS}?limit=5`);
  t.like(json.headers, {
    "x-remote-user": "jane",
    "x-remote-group": "system:masters, system:authenticated",
    "x-forwarded-uri": TOYS,
    "x-forwarded-proto": "https",
    "audit-id": "a",
  });
  t.is(json.headers["impersonate-user"], undefined);
  const jane = new ApiClient(started.server.url, started.ca, await started.issue("CN=jane"));
  t.is((await jane.get(TOYS)).status, 403);
  jane.close();
});

test.serial("discovery lists its group among the others, by priority", async (t) => {
  const { client, extension } = t.context;
  t.is((await client.post(API_SERVICES, apiService("v1.away.example.com", 1600))).status, 201);
  for (const isModern of [true, false]) {
    extension.isModern = isModern;
    // A change of the APIService makes its server be asked anew.
    const reason = condition("True", isModern ? "Modern" : "Older");
    await client.patch(`${API_SERVICES}/v1.${GROUP}/status`, "merge", reason);
    const { items } = (await client.get("/apis", AGGREGATED)).json as Json;
    const names = items.map((item: Json) => item.metadata.name);
    t.deepEqual(names.slice(-2), ["away.example.com", GROUP]);
    t.is(names[0], "apiregistration.k8s.io");
    const [listed] = items.at(-1).versions;
    t.is(listed.freshness, "Current");
    t.like(listed.resources[0], { resource: "toys", scope: "Namespaced", verbs: ["get", "list", "watch"] });
    t.is(listed.resources[0].subresources[0].subresource, "status");
    t.deepEqual(items.at(-2).versions, [{ version: "v1", freshness: "Stale" }]);
  }
  const groups = (await client.get("/apis")).json.groups as Json[];
  t.deepEqual(groups.at(-1), {
    name: GROUP,
    versions: [{ groupVersion: `${GROUP}/v1`, version: "v1" }],
    preferredVersion: { groupVersion: `${GROUP}/v1`, version: "v1" },
  });
  t.like((await client.get(`/apis/${GROUP}`)).json, { kind: "APIGroup", name: GROUP });
  t.like((await client.get(`/apis/${GROUP}/v1`)).json, { kind: "APIResourceList" });
  t.true((await client.get("/")).json.paths.includes(`/apis/${GROUP}/v1`));
  t.is((await client.delete(`${API_SERVICES}/v1.away.example.com`)).status, 200);
});

test.serial("OpenAPI documents have what its own say", async (t) => {
  const { client } = t.context;
  const { paths, definitions } = (await client.get("/openapi/v2")).json as Json;
  const schema = paths[`/apis/${GROUP}/v1/toys`].get.responses[200].schema;
  const model = definitions[schema.$ref.replace("#/definitions/", "")];
  // The model of this name that we have is another one.
  const meta = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
  t.is(model.properties.metadata.$ref, `#/definitions/${meta}_v2`);
  t.is(definitions[`${meta}_v2`].description, "another text");
  t.truthy(definitions[meta].properties);
  t.truthy(paths["/apis/apps/v1/deployments"]);
  t.is(definitions["com.example.unused"], undefined);
  const index = (await client.get("/openapi/v3")).json.paths as Json;
  const { serverRelativeURL } = index[`apis/${GROUP}/v1`];
  t.is((await client.get(serverRelativeURL)).json.asked, serverRelativeURL);
  t.truthy(index["apis/apps/v1"]);
});

test.serial("discovery has five seconds to respond, an OpenAPI document has longer", async (t) => {
  const { client, extension } = t.context;
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  const lateStatus = async (path: string) => {
    const [held, response] = [extension.holdNext(), client.get(path)];
    const respond = await held;
    mock.timers.tick(5_000);
    respond();
    return (await response).status;
  };
  t.is(await lateStatus(`/apis/${GROUP}/v1`), 503);
  t.is(await lateStatus(`/openapi/v3/apis/${GROUP}/v1`), 200);
});

test.serial("watches and upgrades go through, a redirect does not", async (t) => {
  const { client, started } = t.context;
  for await (const event of client.watch(`${TOYS}?watch=true`)) {
    t.is(event.type, "ADDED");
    // It runs elsewhere: here it takes no place of others.
    const running = started.server.flows()!.requests.map(({ subject }) => subject.resource);
    t.false(running.includes("toys"));
    break;
  }
  const headers = { connection: "upgrade", upgrade: "websocket" };
  const { ca, admin } = started;
  const upgraded = secureRequest(`${started.server.url}${TOYS}`, { ca, ...admin, headers }).end();
  const [, socket, head] = await once(upgraded, "upgrade");
  t.is(String(head) + (await text(socket)), "switched");
  const moved = await client.get(`/apis/${GROUP}/v1/elsewhere`);
  t.is(moved.status, 502);
  t.is(moved.headers.location, undefined);
});

test.serial("what it keeps in a namespace can be deleted by the member's controllers", async (t) => {
  const { started, client, extension } = t.context;
  const remote = new RemoteServers({
    stores: started.stores,
    random: seededRandom(1),
    settings: {},
    proxyClient: () => undefined,
    connect: async () => connect(extension.port, "127.0.0.1"),
  });
  t.teardown(() => remote.close());
  const boxes = { group: GROUP, version: "v1", resource: "boxes" };
  t.deepEqual(await remote.namespaced(), { known: [boxes], unknown: [] });
  t.deepEqual(await remote.empty(boxes, "default"), []);
  t.deepEqual(await remote.empty(boxes, "unrouted"), []);
  t.deepEqual(await remote.empty({ ...boxes, resource: "withdrawn" }, "default"), []);
  const asked = extension.seen.at(-1)!.headers["x-remote-user"];
  t.is(asked, "system:serviceaccount:kube-system:namespace-controller");
  t.regex(extension.seen.at(-1)!.headers.accept!, /as=PartialObjectMetadataList/);
  const status = `${API_SERVICES}/v1.${GROUP}/status`;
  const requests = extension.seen.length;
  await client.patch(status, "merge", condition("False", "FailedDiscoveryCheck"));
  await started.stores.latest();
  t.deepEqual(await remote.namespaced(), { known: [boxes], unknown: [] });
  await t.throwsAsync(remote.empty(boxes, "default"), { message: /says FailedDiscoveryCheck/ });
  t.is(extension.seen.length, requests, "an unavailable server is not waited for");
  await client.patch(status, "merge", condition("True", "Passed"));
  await t.notThrowsAsync(remote.probe(apiService(`v1.${GROUP}`, 1)));
  const failure = await t.throwsAsync(remote.probe(apiService("v2.toys.example.com", 1)));
  const url = `https://${/\d+(\.\d+){3}/.exec(failure.message)![0]}:443/apis/${GROUP}/v2`;
  t.is(failure.message, `failing or missing response from ${url}: bad status from ${url}: 404`);
});

test.serial("a server that is away takes nobody else with it", async (t) => {
  const { client } = t.context;
  const path = `${API_SERVICES}/v1.${GROUP}/status`;
  await client.patch(path, "merge", condition("False", "MissingEndpoints"));
  const { status, json } = await client.get(TOYS);
  t.is(status, 503);
  t.is(json.message, `service unavailable: APIService "v1.${GROUP}" says MissingEndpoints`);
  t.is((await client.get("/apis/apps/v1/deployments")).status, 200);
  const { items } = (await client.get("/apis", AGGREGATED)).json as Json;
  t.deepEqual(items.at(-1).versions, [{ version: "v1", freshness: "Stale" }]);
  const metrics = (await client.get("/metrics")).text;
  t.regex(metrics, new RegExp(`aggregator_unavailable_apiservice\\{name="v1.${GROUP}"\\} 1`));
  const failures = `aggregator_unavailable_apiservice_total{name="v1.${GROUP}",reason="MissingEndpoints"} 1`;
  t.true(metrics.includes(failures));
  await client.patch(path, "merge", condition("True", "Passed"));
  t.is((await client.get(TOYS)).status, 200);
  t.is((await client.delete(`${API_SERVICES}/v1.${GROUP}`)).status, 200);
  t.is((await client.get(TOYS)).status, 404);
});

test("a deleted APIService routes no request, though its informer has not been woken yet", async (t) => {
  const { stores, close } = await startTestServer();
  t.teardown(close);
  const store = stores.store("apiregistration.k8s.io", "apiservices");
  const now = "2026-01-01T00:00:00Z";
  const context = {
    namespace: "",
    subresource: "",
    now,
    userName: "",
    userGroups: [],
    dryRun: false,
  } as const;
  await store.create(apiService(`v1.${GROUP}`, 1500) as never, context);
  const services = new ApiServices(stores, new SystemClock(), silent);
  t.teardown(() => services.stop());
  await services.ready();
  const aggregator = new Aggregator({ services } as never);
  const info = { isResource: true, group: GROUP, version: "v1", path: TOYS } as never;
  t.is(aggregator.find(info)?.name, `v1.${GROUP}`);
  await store.delete("", `v1.${GROUP}`, {}, context);
  t.truthy(services.find(GROUP, "v1"));
  t.is(aggregator.find(info), undefined);
});

test("keys and names that no header may have are escaped", (t) => {
  const extra = { "example.com/Über 50%": ["a", "b"] };
  t.deepEqual(identityHeaders({ name: "jürgen", uid: "7", groups: ["x", "y"], extra }), {
    "x-remote-user": Buffer.from("jürgen").toString("latin1"),
    "x-remote-uid": "7",
    "x-remote-group": ["x", "y"],
    "x-remote-extra-example.com%2f%c3%9cber%2050%25": ["a", "b"],
  });
});
