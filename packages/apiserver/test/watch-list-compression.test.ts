import { once } from "node:events";
import { createGunzip, gunzipSync } from "node:zlib";
import { SystemClock, seededRandom } from "@quorate/base";
import { builtinSchema } from "@quorate/kinds";
import { LocalKv } from "@quorate/mvcc";
import { openObjectStores } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { ApiClient, responseOf } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap, PROTOBUF } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

const COUNT = 300;
const INITIAL_EVENTS = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
const WATCH_LIST = `${CONFIG_MAPS}?watch=1&${INITIAL_EVENTS}`;
const AS_METADATA = ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1";
const GZIP = { "accept-encoding": "gzip" };

/** Small and large objects, whole or as deltas. */
async function filled(t: ExecutionContext, text: (i: number) => string) {
  const [schema, clock] = [builtinSchema(), new SystemClock()];
  const kv = await LocalKv.open({ clock });
  const start = async (options = {}) => {
    const stores = openObjectStores({ kv, schema, clock, random: seededRandom(1), ...options });
    const started = await startTestServer({ schema, stores, clock });
    const admin = new ApiClient(started.server.url, started.ca, started.admin);
    t.teardown(() => [admin.close(), started.close()][1]);
    return admin;
  };
  const writer = await start();
  for (let i = 0; i < COUNT; i++) {
    await writer.post(
      CONFIG_MAPS,
      configMap(`map-${i}`, { key: text(i) }),
      i % 2 ? { accept: PROTOBUF } : {},
    );
  }
  return start({ largeCacheBytes: 0 });
}

async function initialEvents(admin: ApiClient, accept: string, isGzip: boolean): Promise<Buffer> {
  const stream = admin.open("GET", WATCH_LIST, undefined, { accept, ...(isGzip && GZIP) });
  const chunks: Buffer[] = [];
  for await (const chunk of isGzip ? stream.pipe(createGunzip()) : stream) {
    chunks.push(chunk);
    if (Buffer.concat(chunks.slice(-2)).includes("initial-events-end")) break;
  }
  stream.close();
  const bytes = Buffer.concat(chunks);
  return bytes.subarray(0, bytes.indexOf("initial-events-end"));
}

test("a compressed watch list has the bytes of a plain one, in each form and after changes", async (t) => {
  const admin = await filled(t, (i) => "é ".repeat(i === 77 ? 70_000 : i % 3 ? 1_000 : 10));
  for (let round = 0; round < 3; round++) {
    for (const accept of ["application/json", PROTOBUF].flatMap((type) => [type, type + AS_METADATA])) {
      await admin.get(CONFIG_MAPS, { accept: accept.replace("Metadata", "MetadataList"), ...GZIP });
      const plain = await initialEvents(admin, accept, false);
      t.true(plain.length > COUNT * 100 && plain.equals(await initialEvents(admin, accept, true)), accept);
    }
    await admin.patch(`${CONFIG_MAPS}/map-${100 + round}`, "merge", { data: { round: `${round}` } });
    await admin.delete(`${CONFIG_MAPS}/map-${round}`);
    await admin.post(CONFIG_MAPS, configMap(`map-20${round}-new`));
  }
});

test("later events follow in the same gzip stream, and all are counted", async (t) => {
  const admin = await filled(t, () => "text ".repeat(500));
  const stream = admin.open("GET", `${WATCH_LIST}&timeoutSeconds=2`, undefined, GZIP);
  const response = responseOf(stream);
  await once(stream, "response");
  await admin.delete(`${CONFIG_MAPS}/map-7`);
  const types = typesOf((await response).bytes);
  t.deepEqual(types.slice(0, COUNT + 2), [...Array(COUNT).fill("ADDED"), "BOOKMARK", "DELETED"]);
  const metrics = String((await admin.get("/metrics")).bytes);
  t.regex(metrics, new RegExp(`^apiserver_watch_events_total{.*"configmaps".*} ${types.length}$`, "m"));
});

test("a watch list that times out while its client does not read ends after a whole event", async (t) => {
  const random = seededRandom(2);
  const noise = () => Array.from({ length: 500 }, () => random.next().toString(36)).join();
  const admin = await filled(t, noise);
  const stream = admin.open("GET", `${WATCH_LIST}&timeoutSeconds=1`, undefined, GZIP);
  const response = responseOf(stream);
  await once(stream, "response");
  stream.pause();
  await admin.get(`${CONFIG_MAPS}?watch=1&timeoutSeconds=2&labelSelector=absent`);
  stream.resume();
  const types = typesOf((await response).bytes);
  t.true(types.length < COUNT);
  t.deepEqual(new Set(types), new Set(["ADDED"]));
});

function typesOf(gzipped: Buffer): string[] {
  const lines = String(gunzipSync(gzipped)).trim().split("\n");
  return lines.map((line) => JSON.parse(line).type);
}
