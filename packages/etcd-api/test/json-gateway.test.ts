import { once } from "node:events";
import { request } from "node:http";
import { setImmediate } from "node:timers/promises";
import test from "ava";
import { localBackend } from "./local-backend.ts";
import { openSurface } from "./surface.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

async function post(url: string, path: string, body: unknown, headers: Record<string, string> = {}) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const response = await fetch(`${url}${path}`, { method: "POST", body: text, headers });
  return { status: response.status, json: (await response.json()) as Record<string, unknown> };
}

test("messages are JSON: bytes in base64, 64-bit numbers as text, nothing that is zero", async (t) => {
  const { url } = await openSurface(t);
  const put = await post(url, "/v3/kv/put", { key: base64("a"), value: base64("1") });
  t.deepEqual(put, {
    status: 200,
    json: { header: { cluster_id: "1", member_id: "1", revision: "2", raft_term: "1" } },
  });
  const range = await post(url, "/v3/kv/range", { key: base64("a"), sortOrder: "DESCEND", unknown: 1 });
  t.deepEqual(range.json["kvs"], [
    { key: base64("a"), create_revision: "2", mod_revision: "2", version: "1", value: base64("1") },
  ]);
  t.is(range.json["count"], "1");
  const txn = await post(url, "/v3/kv/txn", {
    compare: [{ target: "CREATE", key: base64("a"), createRevision: "2" }],
    success: [{ requestPut: { key: base64("a"), value: base64("2") } }],
  });
  t.deepEqual([txn.status, txn.json["succeeded"]], [200, true]);
  t.is((await post(url, "/v3beta/kv/range", { key: base64("a") })).status, 200);
});

test("ids beyond 2^53 stay what they are, written as numbers or as text", async (t) => {
  const { url } = await openSurface(t);
  const body = '{"TTL": 60, "ID": 3222397880750129385}';
  t.is((await post(url, "/v3/lease/grant", body)).json["ID"], "3222397880750129385");
  t.is((await post(url, "/v3/lease/revoke", '{"ID": "3222397880750129385"}')).status, 200);
  t.is((await post(url, "/v3/lease/revoke", '{"ID": 3222397880750129385}')).status, 404);
});

test("errors are the gRPC code and text, with the status that goes with them", async (t) => {
  const { url } = await openSurface(t);
  t.deepEqual(await post(url, "/v3/kv/put", {}), {
    status: 400,
    json: { code: 3, message: "etcdserver: key is not provided" },
  });
  t.is((await post(url, "/v3/lease/revoke", { ID: "5" })).status, 404);
  t.is((await post(url, "/v3/kv/put", "{")).status, 400);
  t.is((await post(url, "/v3/kv/put", { key: "*" })).status, 400);
  t.is((await fetch(`${url}/v3/kv/put`)).status, 405);
  t.is((await fetch(`${url}/v3/none`, { method: "POST" })).status, 404);
  t.is((await post(url, "/v3/kv/put", { key: base64("x".repeat(3_000_000)) })).status, 429);
});

test("a watch answers with a JSON object a line", async (t) => {
  const { url } = await openSurface(t);
  const call = request(`${url}/v3/watch`, { method: "POST" });
  call.end(JSON.stringify({ create_request: { key: base64("a") } }));
  const [response] = (await once(call, "response")) as [import("node:http").IncomingMessage];
  t.teardown(() => call.destroy());
  let text = "";
  response.on("data", (chunk) => {
    text += chunk;
  });
  const lines = async (count: number) => {
    while (text.split("\n").length <= count) await once(response, "data");
    return text
      .split("\n")
      .slice(0, count)
      .map((line) => JSON.parse(line) as { result: Record<string, unknown> });
  };
  t.is((await lines(1))[0]!.result["created"], true);
  await post(url, "/v3/kv/put", { key: base64("a"), value: base64("1") });
  const [, event] = await lines(2);
  t.is((event!.result["events"] as { kv: { value: string } }[])[0]!.kv.value, base64("1"));
});

test("the token of a caller goes in the header Authorization", async (t) => {
  const { url } = await openSurface(t);
  await post(url, "/v3/auth/user/add", { name: "root", password: "p" });
  await post(url, "/v3/auth/role/add", { name: "root" });
  await post(url, "/v3/auth/user/grant", { user: "root", role: "root" });
  await post(url, "/v3/auth/enable", {});
  t.is((await post(url, "/v3/kv/range", { key: base64("a") })).status, 400);
  const { json } = await post(url, "/v3/auth/authenticate", { name: "root", password: "p" });
  const range = await post(
    url,
    "/v3/kv/range",
    { key: base64("a") },
    { authorization: String(json["token"]) },
  );
  t.is(range.status, 200);
});

test("bytes that are no base64 are rejected, and nothing is stored", async (t) => {
  const { url } = await openSurface(t);
  for (const key of ["smFsy", "Zm9v=", "Zm 9v", "Zm9v!", "Zg=", "Z===", "+_==", "Zg==\n"]) {
    t.is((await post(url, "/v3/kv/put", { key, value: "MQ==" })).status, 400, JSON.stringify(key));
  }
  for (const key of ["Zg==", "Zg", "Zm9v", "-_-_", "+/+/", "", "Zm9v\n"]) {
    t.is((await post(url, "/v3/kv/range", { key })).status, key === "" ? 400 : 200, JSON.stringify(key));
  }
  t.is((await post(url, "/v3/kv/range", { key: "AA==", range_end: "AA==" })).json["count"], undefined);
});

test("a stream that fails before its first message has its error where later ones are", async (t) => {
  const { url } = await openSurface(t, { backend: { ...(await localBackend()), hasLeader: () => false } });
  const headers = { "grpc-metadata-hasleader": "true" };
  const response = await fetch(`${url}/v3/lease/keepalive`, { method: "POST", body: '{"ID":1}', headers });
  t.is(response.status, 503);
  t.deepEqual(await response.json(), { error: { code: 14, message: "etcdserver: no leader" } });
});

test("a shutdown waits for a request over HTTP/1.1, and not for a watch", async (t) => {
  const { url, api, backend } = await openSurface(t);
  const body = JSON.stringify({ create_request: { key: base64("a") } });
  const watch = await fetch(`${url}/v3/watch`, { method: "POST", body });
  const watchEnded = t.throwsAsync(watch.text());
  let closed: Promise<void> | undefined;
  backend.kv.barrier = async () => {
    closed = api.close(3_600_000);
    await setImmediate();
    return 0;
  };
  t.is((await post(url, "/v3/kv/range", { key: base64("a") })).status, 200);
  await Promise.all([closed, watchEnded]);
});

test("an observer that requires a leader is cancelled once there is none", async (t) => {
  let hasLeader = true;
  const backend = { ...(await localBackend()), hasLeader: () => hasLeader };
  const { url } = await openSurface(t, { backend, electionTimeoutMs: 1 });
  await post(url, "/v3/kv/put", { key: base64("e/1") });
  const response = await fetch(`${url}/v3/election/observe`, {
    method: "POST",
    body: JSON.stringify({ name: base64("e") }),
    headers: { "grpc-metadata-hasleader": "true" },
  });
  hasLeader = false;
  const lines = (await response.text()).trim().split("\n");
  t.like(
    lines.map((line) => JSON.parse(line)),
    [{ result: { kv: { key: base64("e/1") } } }, { error: { code: 14, message: "etcdserver: no leader" } }],
  );
});
