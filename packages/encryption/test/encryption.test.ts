/** Encryption at rest with the reference's configuration: what is stored, read, rotated and refused. */
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { ManualClock, SystemClock, seededRandom, silent } from "@quorate/base";
import type { ConfigurationFile } from "@quorate/config";
import { builtinSchema } from "@quorate/kinds";
import { type Kv, LocalKv } from "@quorate/mvcc";
import { openObjectStores } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { openEncryption, type RunningEncryption } from "../src/open-encryption.ts";
import { type KmsPlugin, startKmsPlugin } from "./support/kms-plugin.ts";

const key = (name: string, letter: string, bytes = 32) => ({
  name,
  secret: Buffer.from(letter.repeat(bytes)).toString("base64"),
});

type Entry = readonly [resources: readonly string[], ...providers: readonly object[]];

/** A configuration file; each with a hash of its own. */
function fileOf(...entries: readonly Entry[]): ConfigurationFile {
  const resources = entries.map(([names, ...providers]) => ({ resources: names, providers }));
  const content = { kind: "EncryptionConfiguration", apiVersion: "apiserver.config.k8s.io/v1", resources };
  return { content, hash: JSON.stringify(content) };
}

interface Options {
  readonly kv?: Kv;
  readonly clock?: ManualClock;
  /** What the file holds later. */
  readonly later?: () => ConfigurationFile;
}

async function open(t: ExecutionContext, file: ConfigurationFile, options: Options = {}) {
  const stored = options.kv ?? (await LocalKv.open({ clock: new SystemClock() }));
  const later = options.later ?? (() => file);
  const encryption = await openEncryption(
    { ...file, path: "encryption.yaml", isReloaded: options.later !== undefined },
    {
      kv: stored,
      schema: builtinSchema(),
      clock: options.clock ?? new SystemClock(),
      log: silent,
      source: { stamp: async () => later().hash, read: async () => later() },
    },
  );
  t.teardown(() => encryption.close());
  return { encryption, stored };
}

async function put({ kv }: Pick<RunningEncryption, "kv">, name: string, value: string): Promise<void> {
  await kv.put({ key: Buffer.from(name), value: Buffer.from(value) });
}

async function get(kv: Kv, name: string): Promise<string> {
  const { kvs } = await kv.range({ key: Buffer.from(name) });
  return Buffer.from(kvs[0]!.value).toString("latin1");
}

async function plugin(t: ExecutionContext, keyId?: string): Promise<KmsPlugin> {
  const started = await startKmsPlugin(
    join(tmpdir(), `quorate-kms-${process.pid}-${t.title.length}.sock`),
    keyId,
  );
  t.teardown(() => started.stop());
  return started;
}

const kms = ({ endpoint }: Pick<KmsPlugin, "endpoint">, name = "plug") => ({
  kms: { apiVersion: "v2", name, endpoint, timeout: "10s" },
});

/** Lets a clock's timers do their work, which ends in promises. */
async function advance(
  clock: ManualClock,
  ms: number,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  clock.advance(ms);
  while (!(await isDone())) await new Promise((resolve) => setImmediate(resolve));
}

test("what a kube-apiserver has encrypted opens with its configuration", async (t) => {
  const text = await readFile(new URL("fixtures/encrypted-by-kube-apiserver.json", import.meta.url), "utf8");
  const values = JSON.parse(text) as Record<string, { key: string; value: string }>;
  const { encryption, stored } = await open(
    t,
    fileOf(
      [["secrets"], { aescbc: { keys: [key("key1", "a")] } }],
      [["configmaps"], { aesgcm: { keys: [key("g1", "c", 16)] } }],
      [["serviceaccounts"], { secretbox: { keys: [key("s1", "b")] } }],
      [["widgets.example.com"], kms(await plugin(t))],
    ),
  );
  const names: Record<string, string> = {};
  for (const [kind, { key: at, value }] of Object.entries(values)) {
    await stored.put({ key: Buffer.from(at), value: Buffer.from(value, "base64") });
    names[kind] = /ref-[a-z]+/.exec(await get(encryption.kv, at))![0];
  }
  t.deepEqual(names, { aescbc: "ref-secret", aesgcm: "ref-cm", secretbox: "ref-sa", kms: "ref-w" });
});

test("each resource has the providers of its own entry, its group's, or that of all", async (t) => {
  const named = (name: string) => ({ aescbc: { keys: [key(name, "k", 16)] } });
  const { encryption, stored } = await open(
    t,
    fileOf(
      [["events"], { identity: {} }],
      [["secrets", "pandas.bears.example"], named("own")],
      [["*.apps"], named("group")],
      [["*.*"], named("all")],
    ),
  );
  const kinds = {
    "/registry/events/dev/a": "plain",
    "/registry/secrets/dev/a": "k8s:enc:aescbc:v1:own:",
    "/registry/bears.example/pandas/dev/a": "k8s:enc:aescbc:v1:own:",
    "/registry/deployments/dev/a": "k8s:enc:aescbc:v1:group:",
    "/registry/services/specs/dev/a": "k8s:enc:aescbc:v1:all:",
    "/registry/bears.example/polars/dev/a": "k8s:enc:aescbc:v1:all:",
    "/registry/masterleases/10.0.0.1": "plain",
  };
  for (const [at, prefix] of Object.entries(kinds)) {
    await put(encryption, at, "plain text");
    t.true((await get(stored, at)).startsWith(prefix), at);
    t.is(await get(encryption.kv, at), "plain text");
  }
});

test("an update that changes nothing writes what lies under a former key", async (t) => {
  const former = { aescbc: { keys: [key("old", "o")] } };
  const current = { aescbc: { keys: [key("new", "n"), key("old", "o")] } };
  const clock = new SystemClock();
  const stored = await LocalKv.open({ clock });
  const update = async (file: ConfigurationFile): Promise<string> => {
    const { encryption } = await open(t, file, { kv: stored });
    const { kv, isStale } = encryption;
    const ground = { schema: builtinSchema(), clock, random: seededRandom(1) };
    const stores = openObjectStores({ ...ground, kv, isStale });
    await stores.ready();
    const secrets = stores.store("", "secrets");
    const who = { subresource: "" as const, userName: "admin", userGroups: [] };
    const context = { namespace: "dev", dryRun: false, now: "2026-01-01T00:00:00Z", ...who };
    const object = { kind: "Secret", apiVersion: "v1", metadata: { name: "a", namespace: "dev" } };
    await secrets.create(object, context).catch(() => {});
    const { object: after } = await secrets.update("dev", "a", (secret) => secret!, context);
    await stores.close();
    const lies = await get(stored, "/registry/secrets/dev/a");
    return `${after.revision} ${/^k8s:enc:aescbc:v1:\w+/.exec(lies)?.[0] ?? lies.slice(0, 8)}`;
  };
  t.is(await update(fileOf([["secrets"], { identity: {} }])), '2 {"kind":');
  t.is(await update(fileOf([["secrets"], former, { identity: {} }])), "3 k8s:enc:aescbc:v1:old");
  t.is(await update(fileOf([["secrets"], current])), "4 k8s:enc:aescbc:v1:new");
  t.is(await update(fileOf([["secrets"], current])), "4 k8s:enc:aescbc:v1:new");
});

test("a KMS is asked once for what many values share, and again after its key has changed", async (t) => {
  const clock = new ManualClock();
  const service = await plugin(t);
  const file = fileOf([["secrets"], kms(service)]);
  const { encryption, stored } = await open(t, file, { clock });
  const at = (index: number) => `/registry/secrets/dev/${index}`;
  for (let i = 0; i < 20; i++) await put(encryption, at(i), `value ${i}`);
  const other = (await open(t, file, { kv: stored })).encryption;
  const { kvs } = await other.kv.range({
    key: Buffer.from("/registry/"),
    rangeEnd: Buffer.from("/registry0"),
  });
  t.is(kvs.filter(({ value }) => Buffer.from(value).toString().startsWith("value ")).length, 20);
  t.deepEqual(service.calls, { Status: 2, Encrypt: 2, Decrypt: 1 });
  t.false(await encryption.isStale(at(0)));
  service.keyId = "key-2";
  await advance(clock, 60_000, () => encryption.isStale(at(0)));
  await put(encryption, at(0), "value 0");
  t.false(await encryption.isStale(at(0)));
  t.is(await get(other.kv, at(0)), "value 0");
});

test("without its KMS a server reads on, and writes for three minutes", async (t) => {
  const clock = new ManualClock();
  const service = await plugin(t);
  const { encryption } = await open(t, fileOf([["secrets"], kms(service)]), { clock });
  await put(encryption, "/registry/secrets/dev/a", "before");
  service.healthz = "the vault is sealed";
  const failure = () => encryption.checks[0]!.check().then(() => "", String);
  await advance(clock, 60_000, async () => (await failure()).includes("the vault is sealed"));
  await put(encryption, "/registry/secrets/dev/a", "meanwhile");
  clock.advance(181_000);
  const error = await t.throwsAsync(put(encryption, "/registry/secrets/dev/a", "late"));
  t.regex(error!.message, /^the key of kmsv2 Provider plug is not used any more: .*the vault is sealed/);
  t.is(await get(encryption.kv, "/registry/secrets/dev/a"), "meanwhile");
  service.healthz = "ok";
  await advance(clock, 10_000, async () => (await failure()) === "");
  await put(encryption, "/registry/secrets/dev/a", "after");
});

test("a changed file is taken into use, a bad one leaves the former in force", async (t) => {
  const clock = new ManualClock();
  const first = fileOf([["secrets"], { aescbc: { keys: [key("one", "1")] } }]);
  let file = first;
  const { encryption, stored } = await open(t, first, { clock, later: () => file });
  const prefixNow = async (): Promise<string> => {
    await put(encryption, "/registry/secrets/dev/a", "text");
    return (await get(stored, "/registry/secrets/dev/a")).slice(18, 22);
  };
  file = { content: { kind: "EncryptionConfiguration" }, hash: "bad" };
  clock.advance(1_000);
  t.is(await prefixNow(), "one:");
  file = fileOf([["secrets"], { aescbc: { keys: [key("two", "2"), key("one", "1")] } }]);
  await advance(clock, 1_000, async () => {
    clock.advance(1_000);
    return (await prefixNow()) === "two:";
  });
  t.is(await get(encryption.kv, "/registry/secrets/dev/a"), "text");
});

test("what could not be decrypted is read as soon as its key is in the configuration", async (t) => {
  const clock = new ManualClock();
  const both = { aescbc: { keys: [key("new", "n"), key("old", "o")] } };
  const { stored } = await open(t, fileOf([["secrets"], { aescbc: { keys: [key("old", "o")] } }]));
  const { encryption: writer } = await open(t, fileOf([["secrets"], both]), { kv: stored });
  const old = await open(t, fileOf([["secrets"], { aescbc: { keys: [key("old", "o")] } }]), { kv: stored });
  const secret = JSON.stringify({
    kind: "Secret",
    apiVersion: "v1",
    metadata: { name: "a", namespace: "dev" },
  });
  await put(old.encryption, "/registry/secrets/dev/a", secret);
  let file = fileOf([["secrets"], { aescbc: { keys: [key("new", "n")] } }]);
  const { encryption } = await open(t, file, { kv: stored, clock, later: () => file });
  const systemClock = new SystemClock();
  const ground = { schema: builtinSchema(), clock: systemClock, random: seededRandom(1) };
  const stores = openObjectStores({ ...ground, kv: encryption.kv });
  await stores.ready();
  const secrets = stores.store("", "secrets");
  const error = await t.throwsAsync(secrets.get("dev", "a"));
  t.regex(error!.message, /unable to read what is stored as dev\/a: it is encrypted, and no provider/);
  file = fileOf([["secrets"], both]);
  await advance(clock, 1_000, () =>
    secrets.get("dev", "a").then(
      () => true,
      () => false,
    ),
  );
  t.is((await secrets.get("dev", "a")).name, "a");
  t.true(await writer.isStale("/registry/secrets/dev/a"));
  await stores.close();
});

/** Caches of a server, and a write by another server, whose DEK seed the first has to ask the plugin for. */
async function withSecondServer(t: ExecutionContext) {
  const clock = new ManualClock();
  const service = await plugin(t);
  const file = fileOf([["secrets"], kms(service)]);
  const { encryption: writer, stored } = await open(t, file);
  const { encryption } = await open(t, file, { kv: stored, clock });
  const ground = { schema: builtinSchema(), clock: new SystemClock(), random: seededRandom(1) };
  const stores = openObjectStores({ ...ground, kv: encryption.kv });
  t.teardown(() => stores.close());
  await stores.ready();
  const secret = { kind: "Secret", apiVersion: "v1", metadata: { name: "a", namespace: "dev" } };
  const write = () => put(writer, "/registry/secrets/dev/a", JSON.stringify(secret));
  return { clock, service, write, read: () => stores.store("", "secrets").get("dev", "a") };
}

for (const code of ["UNAVAILABLE", "UNKNOWN"] as const) {
  test(`a value is read again after Decrypt has failed with ${code} between two probes`, async (t) => {
    const { clock, service, write, read } = await withSecondServer(t);
    service.decryptFailure = status[code];
    await write();
    await t.throwsAsync(read(), { message: /it is encrypted/ });
    await advance(clock, 1_000, () => service.calls["Decrypt"] === 2);
    service.decryptFailure = undefined;
    await advance(clock, 0, () => {
      clock.advance(100);
      return read().then(Boolean, () => false);
    });
    t.is((await read()).name, "a");
  });
}
