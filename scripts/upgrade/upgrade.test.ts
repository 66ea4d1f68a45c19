/** The rolling upgrade on three API servers on one store in memory; `npm run upgrade` uses processes. */
import test from "ava";
import { SystemClock, systemRandom } from "../../packages/base/src/index.ts";
import { LocalKv } from "../../packages/mvcc/src/index.ts";
import { readServedApi, type ServedApiFlags } from "../../packages/server/src/flags/read-served-api.ts";
import { type RunningApi, serveApi } from "../../packages/server/src/member/serve-api.ts";
import { PlaneClient } from "../../packages/testing/src/plane-client.ts";
import { issuePlaneKeys } from "../../packages/testing/src/plane-keys.ts";
import { upgradeAndRollBack } from "./upgrade-and-roll-back.ts";

const FROM = Number(process.env["UPGRADE_FROM"] ?? 36);

test(`three members go from 1.${FROM} to the next release and back, and lose nothing`, async (t) => {
  const keys = await issuePlaneKeys(["127.0.0.1"], []);
  const kv = await LocalKv.open({ clock: new SystemClock() });
  const apis: RunningApi[] = [];
  const clients: PlaneClient[] = [];
  const listeners = new Set<() => void>();
  const minors: number[] = [];
  let leader = 0;
  const lead = (index: number): void => {
    leader = index % 3;
    for (const changed of listeners) changed();
  };
  const start = async (index: number, minor: number): Promise<void> => {
    const api = await serveApi({
      ...keys.settings,
      ...(await readServedApi({ emulatedVersion: `1.${minor}` }, t.fail)),
      ...{ kv, clock: new SystemClock(), random: systemRandom(), log: () => {}, namespaceSettleMs: 0 },
      listen: { host: "127.0.0.1", port: 0 },
      serviceRanges: "10.0.0.0/24",
      leadership: {
        get isLeader() {
          return leader === index;
        },
        onChange: (changed) => {
          listeners.add(changed);
          return () => void listeners.delete(changed);
        },
      },
    });
    apis[index] = api;
    minors[index] = minor;
    await api.bootstrapped();
    clients[index]?.close();
    clients[index] = new PlaneClient(api.server.url, keys.authority.certificate, keys.admin);
  };
  // The servers' timers alone do not keep a process alive.
  const keepAlive = setInterval(() => {}, 1_000);
  t.teardown(async () => {
    for (const client of clients) client.close();
    await Promise.all(apis.map((api) => api.stop()));
    await kv.close();
    clearInterval(keepAlive);
  });
  for (const index of [0, 1, 2]) await start(index, FROM);
  const members = {
    clients,
    restart: async (index: number, minor: number) => {
      // As in a member, the controllers stop before the leadership moves.
      await apis[index]!.stop();
      if (leader === index) lead(index + 1);
      await start(index, minor);
    },
    // A leader that ran on could undo its successor's bootstrap, until the next one a minute later.
    killLeader: async () => {
      const killed = leader;
      await apis[killed]!.stop();
      // To a member of the other version.
      lead(killed === 2 ? 0 : 2);
      await start(killed, minors[killed]!);
    },
  };
  t.true((await upgradeAndRollBack(members, FROM, t.log)) >= 70);
});

test("the default release reads what a later one stored, and can update it", async (t) => {
  const keys = await issuePlaneKeys(["127.0.0.1"], []);
  const kv = await LocalKv.open({ clock: new SystemClock() });
  const keepAlive = setInterval(() => {}, 1_000);
  t.teardown(async () => {
    await kv.close();
    clearInterval(keepAlive);
  });
  const clientOf = async (flags: ServedApiFlags): Promise<PlaneClient> => {
    const api = await serveApi({
      ...keys.settings,
      ...(await readServedApi(flags, () => {})),
      ...{ kv, clock: new SystemClock(), random: systemRandom(), log: () => {}, namespaceSettleMs: 0 },
      listen: { host: "127.0.0.1", port: 0 },
      serviceRanges: "10.0.0.0/24",
      leadership: { isLeader: flags.kubernetesVersion !== undefined, onChange: () => () => {} },
    });
    const client = new PlaneClient(api.server.url, keys.authority.certificate, keys.admin);
    t.teardown(() => Promise.all([client.close(), api.stop()]).then(() => {}));
    if (flags.kubernetesVersion) await api.bootstrapped();
    return client;
  };
  const later = await clientOf({ kubernetesVersion: "1.38", minCompatibilityVersion: "1.38" });
  const usual = await clientOf({});
  const metadata = { name: "later", namespace: "default" };
  const spec = { containers: [{ name: "c", image: "i" }], serviceAccountName: "later" };
  await later.create({ apiVersion: "v1", kind: "ServiceAccount", metadata });
  const pod = await later.create({ apiVersion: "v1", kind: "Pod", metadata, spec });
  const status = { phase: "Running", extraNodeAllocatableResources: [{ limits: { cpu: "1" } }] };
  await later.request("PUT", "/api/v1/namespaces/default/pods/later/status", { ...pod, status });
  t.like(await usual.list("v1", "Pod"), [{ status: { phase: "Running" } }]);
  t.like(await later.get(pod), { status });
  await usual.replace({ ...(await usual.get(pod)), metadata: { ...metadata, labels: { a: "b" } } });
  t.like(await later.get(pod), { metadata: { labels: { a: "b" } }, status: { phase: "Running" } });
});
