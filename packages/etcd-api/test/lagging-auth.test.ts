/** Auth on a follower that has not applied what the leader has. */
import type { Command } from "@quorate/mvcc";
import test, { type ExecutionContext } from "ava";
import { SERVICES } from "../src/generated/etcd-messages.ts";
import { JwtSigner } from "../src/index.ts";
import { localBackend } from "./local-backend.ts";
import { b, openSurface, shown } from "./surface.ts";

const EMPTY_USER = "etcdserver: user name is empty";
const DENIED = "etcdserver: permission denied";
const BAD_TOKEN = "etcdserver: invalid auth token";
const base64 = (text: string) => b(text).toString("base64");

/** A leader, and a follower that applies the leader's log only when a proposal or a read barrier needs it. */
async function cluster(t: ExecutionContext, jwt?: JwtSigner) {
  const [first, second] = [await localBackend(), await localBackend()];
  const [applyAtLeader, applyAtFollower] = [first, second].map(({ kv }) => kv.propose.bind(kv));
  const backlog: Command[] = [];
  const catchUp = () => Promise.allSettled(backlog.splice(0).map(applyAtFollower!));
  first.kv.propose = (command) => {
    backlog.push(command);
    return applyAtLeader!(command);
  };
  second.kv.propose = (command) => {
    void catchUp();
    applyAtLeader!(command).catch(() => {});
    return applyAtFollower!(command);
  };
  for (const read of ["barrier", "range", "leases", "leaseTimeToLive"] as const) {
    const local = second.kv[read].bind(second.kv) as (...args: unknown[]) => never;
    second.kv[read] = async (...args: unknown[]) => catchUp().then(() => local(...args));
  }
  const options = { bcryptCost: 4, tokens: { jwt } };
  const leader = await openSurface(t, { ...options, backend: first });
  const follower = await openSurface(t, { ...options, backend: second });
  const admin = leader.client;
  for (const name of ["root", "alice"]) await admin.call("Auth/UserAdd", { name, password: name });
  await admin.call("Auth/RoleAdd", { name: "a" });
  const perm = { permType: 2, key: b("a"), range_end: b("b") };
  await admin.call("Auth/RoleGrantPermission", { name: "a", perm });
  await admin.call("Auth/UserGrantRole", { user: "root", role: "root" });
  await admin.call("Auth/UserGrantRole", { user: "alice", role: "a" });
  for (const ID of [1n, 2n]) await admin.call("Lease/LeaseGrant", { TTL: 60, ID });
  await admin.call("KV/Put", { key: b("a/1"), value: b("old"), lease: 1n });
  await catchUp();
  const login = async (name: string) =>
    (await admin.call("Auth/Authenticate", { name, password: name })).token;
  /** The first message of a call through the JSON gateway. */
  const post = async (path: string, body: object, token?: string) => {
    const headers = token ? { authorization: token } : undefined;
    const response = await fetch(`${follower.url}${path}`, {
      method: "POST",
      body: JSON.stringify(body),
      headers,
    });
    const reader = response.body!.getReader();
    const { value } = await reader.read();
    await reader.cancel();
    const message = JSON.parse(Buffer.from(value!).toString().split("\n")[0]!);
    return message.error?.message ?? message.message ?? "ok";
  };
  return { leader, follower, catchUp, login, post, store: first.kv.store };
}

const key = base64("a/1");
const leaderKey = { leader: { name: base64("a"), key, rev: 2, lease: 1 } };
const perm = { key, permType: "READ" };
const ADMIN_CALLS: [string, object][] = [
  ["kv/compaction", { revision: 2 }],
  ["cluster/member/add", { peerURLs: ["http://127.0.0.1:1"] }],
  ["cluster/member/remove", { ID: 1 }],
  ["cluster/member/update", { ID: 1, peerURLs: ["http://127.0.0.1:1"] }],
  ["cluster/member/promote", { ID: 1 }],
  ["maintenance/alarm", { action: "ACTIVATE", alarm: "NOSPACE" }],
  ["maintenance/transfer-leadership", { targetID: 1 }],
  ["maintenance/downgrade", { action: "ENABLE", version: "3.6" }],
  ["auth/enable", {}],
  ["auth/disable", {}],
  ["auth/user/add", { name: "new" }],
  ["auth/user/get", { name: "root" }],
  ["auth/user/list", {}],
  ["auth/user/delete", { name: "alice" }],
  ["auth/user/changepw", { name: "root", password: "other" }],
  ["auth/user/grant", { user: "alice", role: "root" }],
  ["auth/user/revoke", { name: "alice", role: "a" }],
  ["auth/role/add", { name: "new" }],
  ["auth/role/get", { role: "a" }],
  ["auth/role/list", {}],
  ["auth/role/delete", { role: "a" }],
  ["auth/role/grant", { name: "a", perm }],
  ["auth/role/revoke", { role: "a", key: base64("a"), range_end: base64("b") }],
];
const KEY_CALLS: [string, object][] = [
  ["kv/range", { key }],
  ["kv/put", { key }],
  ["kv/deleterange", { key }],
  ["kv/txn", { success: [{ request_range: { key } }] }],
  ["lease/revoke", { ID: 1 }],
  ["lease/timetolive", { ID: 1, keys: true }],
  ["lease/leases", {}],
  ["lock/lock", { name: base64("a"), lease: 2 }],
  ["lock/unlock", { key }],
  ["election/campaign", { name: base64("a"), lease: 2 }],
  ["election/proclaim", leaderKey],
  ["election/resign", leaderKey],
  ["election/leader", { name: base64("a") }],
  ["election/observe", { name: base64("a") }],
];
const USER_CALLS: [string, object][] = [
  ["lease/grant", { TTL: 60, ID: 3 }],
  ["lease/revoke", { ID: 2 }],
  ["lock/lock", { name: base64("a") }],
  ["maintenance/alarm", { action: "GET" }],
];
/** Open to all, or served from the member's own state and authorized by that state, also without a quorum. */
const LOCAL_METHODS = [
  ...["AuthStatus", "Authenticate", "MemberList", "LeaseKeepAlive", "Watch", "RangeStream"],
  ...["Status", "Defragment", "Hash", "HashKV", "Snapshot", "Check", "List"],
];

test("the tables of this file cover every method", (t) => {
  const covered = new Set([...ADMIN_CALLS, ...KEY_CALLS, ...USER_CALLS].map(([path]) => `/v3/${path}`));
  const methods = Object.values(SERVICES).flatMap((service) => Object.entries(service));
  const left = methods.filter(
    ([name, { paths }]) => !LOCAL_METHODS.includes(name) && !paths.some((path) => covered.has(path)),
  );
  t.deepEqual(left, []);
});

test("a follower that has not applied `auth enable` rejects every call without a token", async (t) => {
  const { leader, catchUp, login, post, store } = await cluster(t);
  for (const [path, body] of [...ADMIN_CALLS, ...KEY_CALLS, ...USER_CALLS]) {
    await leader.client.call("Auth/AuthEnable", {});
    const before = [store.revision, store.auth.revision, store.leases.all().length];
    t.is(await post(`/v3/${path}`, body), EMPTY_USER, path);
    t.deepEqual([store.revision, store.auth.revision, store.leases.all().length], before, path);
    await leader.clientWith({ token: await login("root") }).call("Auth/AuthDisable", {});
    await catchUp();
  }
});

test("a follower that has not applied a new password rejects the tokens from before", async (t) => {
  const { leader, catchUp, login, post } = await cluster(t);
  await leader.client.call("Auth/AuthEnable", {});
  for (const [path, body] of [...ADMIN_CALLS, ...KEY_CALLS, ...USER_CALLS]) {
    const token = await login("root");
    await catchUp();
    await leader.backend.propose({
      op: "auth",
      request: { ...leader.backend.store().auth.findUser("root")!, type: "user-change-password" },
    });
    t.is(await post(`/v3/${path}`, body, token), BAD_TOKEN, path);
  }
});

test("a follower that has not applied a revocation rejects what it covered", async (t) => {
  const { leader, catchUp, login, post } = await cluster(t);
  await leader.client.call("Auth/AuthEnable", {});
  const token = await login("alice");
  const change = (type: "user-grant-role" | "user-revoke-role") =>
    leader.backend.propose({ op: "auth", request: { type, name: "alice", role: "a" } });
  for (const [path, body] of KEY_CALLS) {
    await catchUp();
    await change("user-revoke-role");
    t.is(await post(`/v3/${path}`, body, token), DENIED, path);
    await change("user-grant-role");
  }
  t.is(await post("/v3/kv/put", { key }, token), "ok", "and takes what was granted meanwhile");
});

test("a watch ends before the first event that its caller may no longer read", async (t) => {
  const { leader, follower, catchUp, login } = await cluster(t);
  const watch = async (token?: string) => {
    const stream = follower.clientWith(token ? { token } : {}).open("Watch/Watch");
    stream.send({ create_request: { key: b("a/1") } });
    t.false((await stream.next()).canceled);
    return stream;
  };
  await leader.client.call("Auth/AuthEnable", {});
  const anonymous = await watch();
  const streamed = follower.client.open("KV/RangeStream");
  streamed.send({ key: b("a/1") });
  t.is(await streamed.next().catch(({ text }) => text), EMPTY_USER);
  const [alice, root] = [await watch(await login("alice")), await watch(await login("root"))];
  const admin = leader.clientWith({ token: await login("root") });
  await admin.call("KV/Put", { key: b("a/1"), value: b("1") });
  await admin.call("Auth/UserDelete", { name: "alice" });
  await admin.call("KV/Put", { key: b("a/1"), value: b("2") });
  await catchUp();
  t.like(await anonymous.next(), { canceled: true, cancel_reason: EMPTY_USER, events: [] });
  t.deepEqual(
    (await alice.next()).events.map(({ kv }) => shown(kv)),
    ["a/1=1"],
  );
  t.like(await alice.next(), { canceled: true, cancel_reason: BAD_TOKEN });
  t.deepEqual(
    (await root.next()).events.map(({ kv }) => shown(kv)),
    ["a/1=1", "a/1=2"],
  );
});

for (const jwt of [undefined, new JwtSigner({ signMethod: "HS256", privateKey: "secret" })]) {
  test(`a ${jwt ? "JWT" : "simple token"} holds at a follower that is behind the login`, async (t) => {
    const { leader, follower, login } = await cluster(t, jwt);
    await leader.client.call("Auth/AuthEnable", {});
    await follower.clientWith({ token: await login("alice") }).call("KV/Put", { key: b("a") });
    const admin = async () => leader.clientWith({ token: await login("root") });
    await (await admin()).call("Auth/UserAdd", { name: "bob", password: "bob" });
    await (await admin()).call("Auth/UserGrantRole", { user: "bob", role: "a" });
    const bob = follower.clientWith({ token: await login("bob") });
    t.is((await bob.call("KV/Range", { key: b("a"), serializable: true })).count, 1);
  });
}

test("writes without a caller, as the API server's, go on under auth", async (t) => {
  const { leader } = await cluster(t);
  await leader.client.call("Auth/AuthEnable", {});
  await t.notThrowsAsync(leader.backend.kv.put({ key: b("/registry/a"), value: b("1") }));
});
