import { ManualClock, seededRandom } from "@quorate/base";
import test from "ava";
import type { CachedObject } from "../src/cache/cached-object.ts";
import { Delta, DeltaEncoder } from "../src/cache/delta.ts";
import { ResourceCache } from "../src/cache/resource-cache.ts";
import { foreignReader } from "../src/read-foreign.ts";
import { configMap, context, openStores, schema } from "./support/open-stores.ts";

test("a delta gives back its bytes, and any beginning of them, whatever was edited", (t) => {
  const random = seededRandom(3);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const noise = (length: number, values = 256) => Buffer.from(Array.from({ length }, () => below(values)));
  const encoder = new DeltaEncoder();
  let made = 0;
  for (let round = 0; round < 300; round++) {
    const base = noise([1_100, 8_000, 65_534][round % 30 === 0 ? 2 : below(2)]!, [256, 2, 1][below(3)]);
    let bytes = base;
    for (let edits = below(12); edits > 0; edits--) {
      const [at, cut, from] = [
        [0, bytes.length, below(bytes.length)][below(3)]!,
        below(40),
        below(base.length),
      ];
      const added = [noise(cut), noise(below(40)), base.subarray(from, from + below(200))][below(3)]!;
      bytes = Buffer.concat([bytes.subarray(0, at), added, bytes.subarray(at + cut)]).subarray(0, 65_534);
    }
    const delta = encoder.encode(bytes, base);
    if (delta === undefined) continue;
    made++;
    const end = below(bytes.length);
    const room = Buffer.alloc(end + 6, 0xaa);
    delta.subarray(0, end).copy(room, 3);
    const margin = Buffer.alloc(3, 0xaa);
    t.true(room.equals(Buffer.concat([margin, bytes.subarray(0, end), margin])), `round ${round}`);
    t.true(delta.toBuffer().equals(bytes) && delta.peek().equals(bytes), `round ${round}`);
  }
  t.true(made > 250);
  t.is(encoder.encode(noise(65_534), noise(65_534)), undefined);
});

test("a large cache keeps older objects as deltas of a few bases, and still updates them", async (t) => {
  const { configMaps } = await openStores(t, { largeCacheBytes: 0 });
  const random = seededRandom(5);
  const text = () => Array.from({ length: 150 }, () => random.next().toString(36)).join();
  const templates = Array.from({ length: 10 }, text);
  const asProtobuf = context("ns", "", { asProtobuf: true });
  for (let i = 0; i < 1_524; i++) {
    const app = random.int(templates.length);
    await configMaps.create(configMap(`app${app}-${random.int(1e9)}`, { text: templates[app]! }), asProtobuf);
  }
  const items = (await configMaps.list({ namespace: "" })).items as readonly CachedObject[];
  const deltas = items.filter(({ messageSource }) => messageSource instanceof Delta);
  t.true(deltas.length > 450 && deltas.length < 500, `${deltas.length} deltas`);
  t.deepEqual(
    items.map((item) => item.decode()["data"]),
    items.map(({ name }) => ({ text: templates[Number(name[3])] })),
  );
  const { name, revision } = deltas[0]!;
  const unchanged = await configMaps.update("ns", name, (current) => current!, asProtobuf);
  t.is(unchanged.object.revision, revision);
  const changed = await configMaps.update(
    "ns",
    name,
    (current) => ({ ...current!, immutable: true }),
    asProtobuf,
  );
  t.like(changed.object.decode(), { immutable: true, data: { text: templates[Number(name[3])] } });
});

test("another server's object stays whole where it is too large for a delta once it is read", (t) => {
  const readForeign = foreignReader(schema, schema.findResource("", "v1", "configmaps")!);
  const options = { prefix: "/registry/configmaps/", namespaced: true, readForeign, largeBytes: 0 };
  const cache = new ResourceCache({ ...options, clock: new ManualClock() });
  const storedOf = (bytes: number) => {
    const head = { apiVersion: "v1", kind: "ConfigMap", metadata: {} };
    const text = "x".repeat(bytes - JSON.stringify({ ...head, data: { text: "" } }).length);
    return Buffer.from(JSON.stringify({ ...head, data: { text } }));
  };
  const read = (key: string) => cache.tree.get(key)!.peekJson().toString();
  cache.put("ns/a", 2, storedOf(65_000), 0);
  cache.put("ns/b", 3, storedOf(65_530), 0);
  const before = [read("ns/a"), read("ns/b")];
  const later = storedOf(1_100);
  for (let i = 0; i < 1_024; i++) cache.put("ns/c", 4 + i, later, 0);
  t.true(read("ns/a") === before[0] && read("ns/b") === before[1]);
});

/** A cache that is large beyond 100 objects, and values of 4 KB that end with `text`. */
function configMapCache() {
  const readForeign = foreignReader(schema, schema.findResource("", "v1", "configmaps")!);
  const options = { prefix: "/registry/configmaps/", namespaced: true, readForeign, largeBytes: 400_000 };
  const cache = new ResourceCache({ ...options, clock: new ManualClock() });
  const random = seededRandom(7);
  const noise = (length: number) => Array.from({ length }, () => random.int(36).toString(36)).join("");
  const common = noise(4_000);
  const storedOf = (text: string) => {
    const data = { text: common.slice(text.length) + text };
    return Buffer.from(JSON.stringify({ kind: "ConfigMap", apiVersion: "v1", metadata: {}, data }));
  };
  return { cache, noise, storedOf };
}

for (const filling of ["written", "loaded"])
  test(`objects that were ${filling} before a cache was large become deltas with later writes`, (t) => {
    const { cache, noise, storedOf } = configMapCache();
    const texts = Array.from({ length: 400 }, () => noise(20));
    const keys = texts.map((_, i) => `ns/${1_000 + i}`);
    const loading = cache.beginLoading();
    for (const [i, key] of keys.entries()) {
      if (filling === "loaded") loading.add(key, 2 + i, storedOf(texts[i]!));
      else cache.put(key, 2 + i, storedOf(texts[i]!), 0);
    }
    if (filling === "loaded") cache.install(loading, 500);
    for (let i = 0; i < 100; i++) cache.put("other/a", 501 + i, storedOf(""), 0);
    const objects = keys.slice(0, 100).map((key) => cache.tree.get(key)!);
    t.true(objects.filter(({ holdsJson }) => holdsJson).length <= 2, "all but the bases");
    for (const [i, object] of objects.entries()) t.true(object.json.includes(`${texts[i]}"`));
  });

test("a base that is barely similar enough does not serve all objects that load after it", (t) => {
  const { cache, noise, storedOf } = configMapCache();
  const loading = cache.beginLoading();
  const template = noise(800);
  for (let i = 0; i < 400; i++) loading.add(`ns/${1_000 + i}`, 2 + i, storedOf(i < 150 ? "" : template));
  const baseAt = (i: number) => loading.tree.get(`ns/${1_000 + i}`)!.base!;
  t.false(baseAt(150).includes(template));
  t.true(baseAt(180).includes(template));
  t.is(baseAt(399), baseAt(180));
});
