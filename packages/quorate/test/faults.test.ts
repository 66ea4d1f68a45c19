// Serial: control planes in one process share its event loop, and their waits have deadlines.
import test from "ava";
import { ApiError, type FaultOptions, startControlPlane } from "../src/index.ts";

const MAP = { apiVersion: "v1", kind: "ConfigMap" };
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

const origin = await startControlPlane();
test.after.always(() => origin.stop());

test.serial("a client meets the faults that were ordered, so often and no more", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  const a = { ...MAP, metadata: { name: "a" } };
  const reasonOf = async (work: Promise<unknown>) =>
    (await t.throwsAsync(work, { instanceOf: ApiError })).reason;
  await client.create(a);
  faults.order({ fault: "conflict", resource: "configmaps", times: 2 });
  t.is(await reasonOf(client.replace(a)), "Conflict");
  t.is(await reasonOf(client.patch({ ...MAP, name: "a" }, { data: { k: "v" } })), "Conflict");
  await client.replace(a);
  faults.order({ fault: "lost-answer", verbs: ["create"], times: 1 });
  await t.throwsAsync(client.create({ ...MAP, metadata: { name: "b" } }), { code: "ECONNRESET" });
  t.truthy(await client.find({ ...MAP, name: "b" }), "it was made all the same");
  const takeBack = faults.order({ fault: "unavailable", userAgent: "somebody else" });
  await client.get({ ...MAP, name: "a" });
  takeBack();
  faults.order({ fault: "expired-watch", times: 1 });
  t.is(await reasonOf(client.request("GET", `${CONFIG_MAPS}?watch=1`)), "Expired");
  faults.order({ fault: "dropped-watch", ms: 20, times: 1 });
  await t.throwsAsync(client.request("GET", `${CONFIG_MAPS}?watch=1`), { message: /aborted|reset/ });
  t.deepEqual(
    faults.log.map(({ fault, verb }) => `${fault} ${verb}`),
    ["conflict update", "conflict patch", "lost-answer create", "expired-watch watch", "dropped-watch watch"],
  );
  t.throws(() => faults.order({ fault: "conflict", verbs: ["list"] }), {
    message: /a list never meets "conflict"/,
  });
});

test.serial("by chance they are the same with the same seed", async (t) => {
  const run = async (seed: number) => {
    await using plane = await origin.fork({ seed });
    plane.faults.order({ fault: "too-many-requests", verbs: ["get"], chance: 0.5 });
    const seen: boolean[] = [];
    for (let i = 0; i < 20; i++) {
      seen.push(
        await plane.client.get({ ...MAP, name: "kube-root-ca.crt" }).then(
          () => true,
          () => false,
        ),
      );
    }
    return seen;
  };
  const [one, two, other] = [await run(7), await run(7), await run(8)];
  t.deepEqual(one, two);
  t.notDeepEqual(one, other);
});

const named = (name: string) => ({ ...MAP, metadata: { name } });

test.serial("only reads that allow it are stale, and never older than they ask for", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  faults.order({ fault: "stale-read", resource: "configmaps" });
  await client.create(named("a"));
  const withA = plane.revision;
  await client.create(named("b"));
  const count = async (query: string) =>
    ((await client.request("GET", `${CONFIG_MAPS}?${query}`)) as { items: unknown[] }).items.length;
  t.is(await count("resourceVersion=0&limit=500"), 1);
  t.is(await count(`resourceVersion=${withA}&resourceVersionMatch=NotOlderThan`), 2);
  t.is(await count(""), 3);
  await t.throwsAsync(client.request("GET", `${CONFIG_MAPS}/a?resourceVersion=0`), { code: 404 });
});

test.serial("a watch that is open lags and drops, and its client misses nothing", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  const events = client.watch("v1", "ConfigMap", { namespace: "default" });
  await events.next();
  faults.order({ fault: "stale-read", ms: 3_600_000, times: 1 });
  let heard: string | undefined;
  const next = events.next().then(({ value }) => {
    heard = value?.object.metadata.name;
  });
  await client.create(named("a"));
  await plane.until(() => faults.log.length);
  await client.get({ ...MAP, name: "a" });
  t.is(heard, undefined);
  faults.order({ fault: "dropped-watch", ms: 0, times: 1 });
  await next;
  t.is(heard, "a");
});

test.serial("a write that meets a leader change is told its fate is unknown, and has either", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  faults.order({ fault: "leader-change", ms: 1 });
  const fates: (boolean | undefined)[] = [];
  for (const name of "abcdefgh") {
    await t.throwsAsync(client.create(named(name)), { code: 504, message: /leader changed/ });
    fates.push((await client.find({ ...MAP, name })) !== undefined);
  }
  t.deepEqual(
    fates,
    faults.trace.map(({ isCommitted }) => isCommitted),
  );
  t.is(new Set(fates).size, 2);
});

test.serial("a webhook that is down rejects or is passed over, as its policy says", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  await plane.addWebhooks([
    { resources: ["configmaps"], name: "lax.example.com", failurePolicy: "Ignore", validate: () => false },
    { resources: ["configmaps"], name: "strict.example.com", validate: () => true },
  ]);
  await t.throwsAsync(client.create(named("a")), { message: /"lax.example.com" denied/ });
  faults.order({ fault: "webhook-down", webhook: "lax.example.com" });
  faults.order({ fault: "webhook-down", times: 1 });
  await client.create({ ...named("of-no-webhook"), kind: "Secret" });
  await t.throwsAsync(client.create(named("a")), { code: 500, message: /"strict.example.com".*refused/ });
  await client.create(named("a"));
});

test.serial("a trace gives the same requests the same faults, in whatever order objects come", async (t) => {
  const run = async (names: string, options: FaultOptions) => {
    await using plane = await origin.fork(options);
    plane.faults.order({ fault: "unavailable", chance: 0.5, times: 2 });
    plane.faults.order({ fault: "leader-change", chance: 0.5, ms: 0 });
    const codes: Record<string, number[]> = { a: [], b: [] };
    for (const name of names) {
      codes[name]!.push(
        await plane.client.apply(named(name)).then(
          () => 200,
          ({ code }) => code,
        ),
      );
    }
    return { codes, faults: plane.faults };
  };
  const first = await run("aaaaaabbbbbb", { seed: 3 });
  t.is(new Set(Object.values(first.codes).flat()).size, 3);
  const replay = JSON.parse(JSON.stringify(first.faults.trace));
  const again = await run("babababababa", { seed: 4, replay });
  t.deepEqual([again.codes, again.faults.missed], [first.codes, []]);
  t.deepEqual((await run("", { replay })).faults.missed, replay);
  await t.throwsAsync(origin.fork({ replay: [{ ...replay[0], nth: "1" }] }), { message: /replay\[0\]\.nth/ });
});

test.serial("faults match by group and subresource, and misspelt names are reported", async (t) => {
  const warnings: string[] = [];
  await using plane = await startControlPlane({
    ...{ crd: "config/crd" },
    users: { bob: { clusterRole: "editor" } },
    webhooks: { resources: ["deployment.apps"], validate: () => {} },
    log: (level, text) => void (level === "warn" && warnings.push(text)),
  });
  const { client, faults } = plane;
  for (const resource of ["deployments.apps", "namespaces/status", "configmpas"]) {
    faults.order({ fault: "unavailable", resource });
  }
  await t.throwsAsync(client.list("apps/v1", "Deployment"), { code: 503 });
  await client.request("GET", "/api/v1/namespaces/default");
  await t.throwsAsync(client.request("GET", "/api/v1/namespaces/default/status"), { code: 503 });
  t.throws(() => faults.order({ fault: "delay", resource: "deployment" }), { message: /deployments\.apps/ });
  t.deepEqual(
    warnings.map((text) => text.split(" ").at(-1)),
    ["crds?", "edit?", "deployments.apps", "configmaps?"],
  );
});

test.serial("a watch that has expired reports what was deleted meanwhile", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  for (const name of "ab") await client.create(named(name));
  const query = { namespace: "default", fieldSelector: "metadata.name!=kube-root-ca.crt" };
  const events = client.watch("v1", "ConfigMap", query);
  const next = async () => {
    const { type, object } = (await events.next()).value!;
    return `${type} ${object.metadata.name}`;
  };
  t.deepEqual([await next(), await next()], ["ADDED a", "ADDED b"]);
  faults.order({ fault: "stale-read", ms: 3_600_000, times: 1 });
  for (const name of "ab") await client.delete(named(name));
  await client.create(named("b"));
  // Watchers are woken in batches, and a fault that this watch has not met would hit the next one.
  await plane.until(() => faults.log.length === 1);
  faults.order({ fault: "expired-watch", times: 1 });
  faults.order({ fault: "dropped-watch", ms: 0, times: 1 });
  t.deepEqual([await next(), await next()], ["DELETED b", "ADDED b"]);
  t.is(await next(), "DELETED a");
});

test.serial("an election ends with a reset", async (t) => {
  await using plane = await origin.fork();
  const { client, faults } = plane;
  faults.order({ fault: "leader-change", ms: 20_000, times: 1 });
  await t.throwsAsync(client.create(named("a")), { code: 504 });
  await plane.reset();
  const began = performance.now();
  await client.create(named("a"));
  t.true(performance.now() - began < 10_000);
});
