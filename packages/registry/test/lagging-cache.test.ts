/** A server whose cache lags must respond to every request as one whose cache is up to date. */
import type { Kv } from "@quorate/mvcc";
import type { JsonObject, KubernetesObject, StatusError } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import fc from "fast-check";
import { type ObjectStores, openObjectStores, type StoredObject } from "../src/index.ts";
import { FaultyKv } from "./support/faulty-kv.ts";
import { configMap, context, openStores, pod, schema, service } from "./support/open-stores.ts";

const SEED = Number(process.env["TEST_SEED"] ?? 20_261_227);

const ports = (nodePort: number) => [{ port: 80, protocol: "TCP", targetPort: 80, nodePort }];
const MAKERS: Record<string, (name: string, variant: number) => KubernetesObject> = {
  configmaps: (name, variant) => configMap(name, { variant: `${variant}` }),
  pods: (name, variant) => pod(name, { nodeName: "n" }, { labels: { variant: `${variant}` } }),
  services: (name, variant) => {
    const ip = `10.0.0.${10 + variant}`;
    const spec = { type: "NodePort", externalTrafficPolicy: "Cluster", ports: ports(30_000 + variant) };
    return service(name, { ...spec, clusterIP: ip, clusterIPs: [ip] });
  },
};

const step = fc.record({
  verb: fc.constantFrom("create", "create", "update", "apply", "hold", "release", "delete", "force", "get"),
  name: fc.constantFrom("a", "a", "b"),
  variant: fc.nat(1),
  dryRun: fc.constantFrom(false, false, false, true),
  isLagging: fc.constantFrom(false, false, true),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

function send(stores: ObjectStores, resource: string, { verb, name, variant, dryRun }: Step) {
  const store = stores.store("", resource);
  const write = context("ns", "", { dryRun });
  const wanted = () => MAKERS[resource]!(name, variant);
  const changed = (old: KubernetesObject | undefined) => {
    if (!old) return wanted();
    if (verb === "hold" || verb === "release") {
      return { ...old, metadata: { ...old.metadata, finalizers: verb === "hold" ? ["example.com/a"] : [] } };
    }
    const spec = resource === "services" && {
      spec: { ...(old.spec as JsonObject), ports: ports(30_000 + variant) },
    };
    return { ...old, ...spec, metadata: { ...old.metadata, labels: { variant: `${variant}` } } };
  };
  if (verb === "get") return store.get("ns", name);
  if (verb === "create") return store.create(wanted(), write);
  const done =
    verb === "delete" || verb === "force"
      ? store.delete("ns", name, verb === "force" ? { gracePeriodSeconds: 0 } : {}, write)
      : store.update("ns", name, changed, write, { createIfAbsent: verb === "apply" });
  return done.then(({ object }) => object);
}

/** The response without the random uid. */
function outcomeOf(response: Promise<StoredObject>): Promise<unknown> {
  return response.then(
    (stored) => {
      const object = stored.decode();
      return { ...object, metadata: { ...object.metadata, uid: "" } };
    },
    (error: StatusError) => error.status?.message ?? Promise.reject(error),
  );
}

async function compare(t: ExecutionContext, resource: string, steps: readonly Step[]): Promise<void> {
  const expected = await openStores(t);
  const { kv, clock, stores } = await openStores(t);
  const faulty: Kv & FaultyKv = FaultyKv.over(kv);
  const lagging = openObjectStores({ kv: faulty, schema, clock, random: { next: () => 0, int: () => 0 } });
  await lagging.ready();
  t.teardown(() => lagging.close());
  // The cache catches up only when it asks the store.
  const barrier = faulty.barrier;
  let release = faulty.holdBatches();
  faulty.barrier = async (options) => {
    const revision = await barrier(options);
    setImmediate(() => {
      release();
      release = faulty.holdBatches();
    });
    return revision;
  };
  for (const one of steps) {
    const got = await outcomeOf(send(one.isLagging ? lagging : stores, resource, one));
    t.deepEqual(got, await outcomeOf(send(expected.stores, resource, one)));
  }
  const keys = async (of: Kv) => {
    const { kvs } = await of.range({ key: Buffer.from([0]), rangeEnd: Buffer.from([0]), keysOnly: true });
    return kvs.map(({ key, modRevision }) => `${Buffer.from(key)}@${modRevision}`);
  };
  t.deepEqual(await keys(kv), await keys(expected.kv));
}

for (const resource of Object.keys(MAKERS)) {
  test(`${resource}: responses and stored keys do not depend on how far the cache lags`, (t) => {
    const [steps] = fc.sample(fc.array(step, { minLength: 1_500, maxLength: 1_500 }), {
      seed: SEED,
      numRuns: 1,
    });
    return compare(t, resource, steps!);
  });
}

test("an apply of an object that the cache lacks yet is not admitted as a creation", async (t) => {
  const { kv, clock, stores } = await openStores(t);
  const faulty: Kv & FaultyKv = FaultyKv.over(kv);
  const lagging = openObjectStores({ kv: faulty, schema, clock, random: { next: () => 0, int: () => 0 } });
  await lagging.ready();
  t.teardown(() => lagging.close());
  const [barrier, release] = [faulty.barrier, faulty.holdBatches()];
  faulty.barrier = (options) => barrier(options).finally(release);
  await stores.store("", "configmaps").create(configMap("a"), context("ns"));
  const admitted: string[] = [];
  const admit = async (_next: unknown, current: unknown) => void admitted.push(current ? "UPDATE" : "CREATE");
  await lagging
    .store("", "configmaps")
    .update("ns", "a", (old) => old ?? configMap("a"), { ...context("ns"), admit }, { createIfAbsent: true });
  t.deepEqual(admitted, ["UPDATE"]);
});
