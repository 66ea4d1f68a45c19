/** What `quorate serve` makes of the flags of an external etcd, and which combinations it rejects. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { SystemClock } from "@quorate/base";
import { freePorts } from "@quorate/base/free-ports";
import { LocalKv } from "@quorate/mvcc";
import { ETCD_FLAGS, openExternalEtcd } from "@quorate/store-server/external-etcd";
import test, { type ExecutionContext } from "ava";
import { Command } from "commander";
import { completeFlags } from "../src/flags/complete-flags.ts";
import { addServeFlags, type ServeFlags } from "../src/flags/serve-flags.ts";
import { readStoreOverrides } from "../src/flags/store-override-flags.ts";
import { readCredentials, serveMemberApi } from "../src/member/member-api.ts";
import { openLog } from "../src/member/member-log.ts";

async function complete(t: ExecutionContext, ...args: string[]) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-flags-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const command = addServeFlags(new Command()).exitOverride();
  command.parse([`--data-dir=${folder}`, "--bind-address=127.0.0.1", ...args], { from: "user" });
  return completeFlags(command.opts<ServeFlags>());
}

test("an external etcd takes the place of the member's own store", async (t) => {
  const servers = "--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379";
  const files = ["--etcd-cafile=/a", "--etcd-certfile=/b", "--etcd-keyfile=/c"];
  const options = await complete(
    t,
    servers,
    ...files,
    "--etcd-prefix=mine/",
    "--etcd-compaction-interval=1m",
  );
  t.deepEqual(options.externalStore, {
    servers: ["https://10.0.0.1:2379", "https://10.0.0.2:2379"],
    caFile: "/a",
    certFile: "/b",
    keyFile: "/c",
  });
  t.deepEqual([options.apiServer.keyPrefix, options.controllers.compactionIntervalMs], ["/mine", 60_000]);
  t.is(options.peers.tls, undefined);
});

test("without one the store is the member's own", async (t) => {
  const options = await complete(t);
  t.is(options.externalStore, undefined);
  t.is(options.apiServer.keyPrefix, "/registry");
});

test("--event-ttl is rounded down to seconds, as in kube-apiserver", async (t) => {
  const secondsOf = async (ttl: string) =>
    (await complete(t, `--event-ttl=${ttl}`)).apiServer.eventTtlSeconds;
  t.deepEqual([await secondsOf("900ms"), await secondsOf("1900ms")], [0, 1]);
});

const refused: readonly (readonly [why: RegExp, ...args: string[]])[] = [
  [/--etcd-certfile needs --etcd-keyfile/, "--etcd-servers=http://a:1", "--etcd-certfile=/b"],
  [/--etcd-keyfile needs --etcd-certfile/, "--etcd-servers=http://a:1", "--etcd-keyfile=/b"],
  [
    /--initial-cluster is for a member's own store/,
    "--etcd-servers=http://a:1",
    "--initial-cluster=a=http://b:1",
  ],
  [/--etcd-cafile needs --etcd-servers/, "--etcd-cafile=/a"],
  [/--etcd-prefix "\/" names nothing/, "--etcd-prefix=/"],
];

for (const [why, ...args] of refused) {
  test(`${args.join(" ")} is rejected`, async (t) => {
    await t.throwsAsync(complete(t, ...args), { code: "BAD_FLAGS", message: why });
  });
}

test("addresses and files that can't be used are named with their flag before anything connects", async (t) => {
  const open = (servers: string[], caFile?: string) =>
    openExternalEtcd({ servers, ...(caFile ? { caFile } : {}) }, ETCD_FLAGS);
  await t.throwsAsync(open(["ftp://a:1"]), { code: "BAD_ENDPOINT", message: /^--etcd-servers: ftp:/ });
  await t.throwsAsync(open(["https://a:1"], "/none"), { message: /^--etcd-cafile \/none can't be read/ });
});

test("overrides are grouped by servers, warn if without effect, and keep Services whole", async (t) => {
  const read = async (...etcdServersOverrides: string[]) => {
    const warnings: string[] = [];
    const flags = { etcdServers: ["http://main:1"], etcdServersOverrides };
    const stores = await readStoreOverrides(flags, (text) => warnings.push(text));
    return { stores: stores.map(({ resources }) => resources.toSorted()), warnings };
  };
  const { stores, warnings } = await read(
    "/events#http://a:1;http://b:1",
    "/pods#http://main:1",
    "coordination.k8s.io/leases#http://b:1;http://a:1",
    "batch/*#http://c:1",
    "batch/jobs#http://main:1",
    "example.com/widgets#http://d:1",
  );
  t.deepEqual(stores, [["/events", "coordination.k8s.io/leases"], ["batch/cronjobs"]]);
  t.regex(warnings.join(), /no effect for example.com\/widgets/);
  for (const bad of ["events#http://a:1", "/events", "/events#", "/events#a;"]) {
    await t.throwsAsync(read(bad), { code: "BAD_FLAGS", message: /must be like/ });
  }
  await t.throwsAsync(read("/services#http://a:1"), { code: "BAD_FLAGS", message: /one transaction/ });
  await t.notThrowsAsync(read("/services#http://a:1", "networking.k8s.io/ipaddresses#http://a:1"));
});

test("overridden resources are in their own store, and controllers work across stores", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-overrides-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const providers = [{ aesgcm: { keys: [{ name: "k", secret: Buffer.alloc(32, 1).toString("base64") }] } }];
  const encryption = { apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration" };
  const file = join(folder, "encryption.json");
  await writeFile(
    file,
    JSON.stringify({ ...encryption, resources: [{ resources: ["secrets"], providers }] }),
  );
  const names = ["/secrets", "/events", "/services", "networking.k8s.io/ipaddresses"];
  const options = await complete(
    t,
    `--etcd-servers-overrides=${names.map((name) => `${name}#http://127.0.0.1:1`)}`,
    `--encryption-provider-config=${file}`,
    `--secure-port=${(await freePorts(1))[0]}`,
  );
  const clock = new SystemClock();
  const [main, other] = [await LocalKv.open({ clock }), await LocalKv.open({ clock })];
  // The server's timers alone do not keep a process alive.
  const keepAlive = setInterval(() => {}, 1_000);
  const api = await serveMemberApi(options, await readCredentials(options), openLog("error", "a"), {
    kv: main,
    overrides: {
      stores: [{ kv: other, keyPrefixes: options.storeOverrides![0]!.keyPrefixes }],
      shared: [],
    } as never,
    leadership: { isLeader: true, onChange: () => () => {} },
    namespaceSettleMs: 0,
  });
  t.teardown(async () => {
    await api.stop();
    await Promise.all([main.close(), other.close()]);
    clearInterval(keepAlive);
  });
  await api.bootstrapped();
  const now = "2026-01-01T00:00:00Z";
  const context = (namespace: string) =>
    ({ namespace, subresource: "", now, userName: "u", userGroups: [], dryRun: false }) as const;
  const store = (resource: string) => api.stores.store("", resource);
  const create = async (resource: string, kind: string, metadata: object, rest = {}) => {
    const object = { apiVersion: "v1", kind, metadata, ...rest };
    return (await store(resource).create(object, context(kind === "Namespace" ? "" : "shop"))).decode();
  };
  const stored = async (kv: LocalKv, key: string) =>
    (await kv.range({ key: Buffer.from(`/registry/${key}`) })).kvs[0];
  const untilGone = async (kv: LocalKv, key: string) => {
    while (await stored(kv, key)) await delay(10);
  };

  await create("namespaces", "Namespace", { name: "shop" });
  const { uid } = (await create("configmaps", "ConfigMap", { name: "owner" })).metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
  const owned = await create("secrets", "Secret", { name: "owned", ownerReferences }, { type: "Opaque" });
  await create("secrets", "Secret", { name: "plain" }, { type: "Opaque" });
  await create("events", "Event", { name: "e" }, { involvedObject: { namespace: "shop" } });
  const secret = (await stored(other, "secrets/shop/owned"))!;
  t.is(owned.metadata.resourceVersion, String(secret.modRevision));
  t.regex(Buffer.from(secret.value).toString("latin1"), /^k8s:enc:aesgcm/);
  t.is((await store("secrets").list({ namespace: "shop" })).revision, other.store.revision);
  t.truthy((await stored(other, "events/shop/e"))!.lease);
  for (const key of ["secrets/shop/owned", "services/specs/default/kubernetes", "ipaddresses/10.0.0.1"]) {
    t.deepEqual([!!(await stored(main, key)), !!(await stored(other, key))], [false, true], key);
  }

  await store("configmaps").delete("shop", "owner", { propagationPolicy: "Foreground" }, context("shop"));
  await untilGone(other, "secrets/shop/owned");
  await store("namespaces").delete("", "shop", {}, context(""));
  await untilGone(main, "namespaces/shop");
  t.falsy((await stored(other, "secrets/shop/plain")) ?? (await stored(other, "events/shop/e")));
});
