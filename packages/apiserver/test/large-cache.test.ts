import { createGunzip, gunzipSync } from "node:zlib";
import { SystemClock, seededRandom } from "@quorate/base";
import { yamlText } from "@quorate/codec/yaml";
import { builtinSchema } from "@quorate/kinds";
import { LocalKv } from "@quorate/mvcc";
import { openObjectStores } from "@quorate/registry";
import { unwrapProtobuf } from "@quorate/schema";
import test from "ava";
import { ApiClient } from "./support/api-client.ts";
import { PODS, PROTOBUF, pod, TABLE } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

const AS_METADATA = ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

function largePod(i: number) {
  const { metadata, spec } = pod(`pod-${i}`);
  const env = Array.from({ length: i % 20 < 17 ? 30 : 500 }, (_, n) => ({
    name: `V${n}`,
    value: `é ${n} `.repeat(8),
  }));
  return {
    metadata: { ...metadata, labels: { app: `app-${i % 3}` } },
    spec: {
      nodeName: `node-${i % 4}`,
      automountServiceAccountToken: false,
      containers: [{ ...spec.containers[0], env }],
    },
  };
}

test("a cache of deltas serves the same bytes as one of whole objects", async (t) => {
  const schema = builtinSchema();
  // Tables hold ages.
  const wallMs = Date.now() + 60_000;
  const clock = Object.assign(new SystemClock(), { wallMs: () => wallMs });
  const kv = await LocalKv.open({ clock: new SystemClock() });
  const start = async (options = {}) => {
    const stores = openObjectStores({ kv, schema, clock, random: seededRandom(1), ...options });
    const started = await startTestServer({ schema, stores, clock });
    const admin = new ApiClient(started.server.url, started.ca, started.admin);
    t.teardown(() => [admin.close(), started.close()][1]);
    return { admin, stores };
  };
  const whole = await start();
  for (let i = 0; i < 80; i++) {
    const { status } = await whole.admin.post(PODS, largePod(i), i < 40 ? { accept: PROTOBUF } : {});
    t.is(status, 201);
  }
  const large = await start({ largeCacheBytes: 0 });
  const { items } = await large.stores.store("", "pods").list({ namespace: "" });
  const deltas = items.filter((item) => !item.holdsJson && !Buffer.isBuffer(item.messageSource));
  t.true(deltas.some((item) => item.messageSource) && deltas.some((item) => !item.messageSource));

  const lists = ["", "?labelSelector=app%3Dapp-1", "?fieldSelector=spec.nodeName%3Dnode-2", "?limit=7"];
  const encodings = [PROTOBUF, "application/json"];
  const requests = [
    ...lists.flatMap((query) =>
      [...encodings, ...encodings.map((type) => type + AS_METADATA), TABLE.accept, "application/yaml"].map(
        (accept) => [query, accept] as const,
      ),
    ),
    ["?includeObject=Object", TABLE.accept] as const,
    ...deltas.slice(0, 20).flatMap(({ name }) => encodings.map((accept) => [`/${name}`, accept] as const)),
  ];
  for (const [rest, accept] of requests) {
    const [expected, plain, zipped] = await Promise.all([
      whole.admin.get(PODS + rest, { accept }),
      large.admin.get(PODS + rest, { accept }),
      large.admin.get(PODS + rest, { accept, "accept-encoding": "gzip" }),
    ]);
    const unzipped = zipped.headers["content-encoding"] ? gunzipSync(zipped.bytes) : zipped.bytes;
    const same = [plain.bytes, unzipped].map((bytes) => bytes.equals(expected.bytes));
    t.deepEqual([expected.status, ...same], [200, true, true], `${rest} as ${accept}`);
  }

  const fieldsOf = async (version: string) => {
    const accept = PROTOBUF + AS_METADATA.replace("v=v1", `v=${version}`);
    const { bytes } = await large.admin.get(`${PODS}?labelSelector=app%3Dapp-1`, { accept });
    const { message } = unwrapProtobuf(bytes);
    // The metadata is short, and comes first.
    return [message[0]! >> 3, message[2 + message[1]!]! >> 3];
  };
  t.deepEqual([...(await fieldsOf("v1")), ...(await fieldsOf("v1beta1"))], [1, 2, 2, 1]);

  // Indented JSON and YAML are written entry by entry.
  const asTable = TABLE.accept.slice("application/json".length);
  const forms = [
    [AS_METADATA, ""],
    [asTable, ""],
    [asTable, "&includeObject=None"],
    [asTable, "&includeObject=Object&limit=5"],
    [asTable, "&labelSelector=absent"],
  ];
  for (const [form, query] of forms) {
    const get = (type: string, pretty: boolean) =>
      large.admin.get(`${PODS}?pretty=${pretty}${query}`, { accept: `application/${type}${form}` });
    const { json } = await get("json", false);
    const [indented, yaml] = [await get("json", true), await get("yaml", false)];
    const expected = JSON.stringify(json, null, 2).replaceAll("<none>", "\\u003cnone\\u003e");
    t.true(String(indented.bytes) === expected && String(yaml.bytes) === yamlText(json), form! + query);
    if (query === "") t.is(indented.headers["content-length"], undefined);
  }

  const watched = async ({ admin }: typeof whole, accept: string, isGzip = false) => {
    const query = "watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
    const headers = { accept, ...(isGzip && { "accept-encoding": "gzip" }) };
    const stream = admin.open("GET", `${PODS}?${query}`, undefined, headers);
    t.teardown(() => stream.close());
    let bytes = Buffer.alloc(0);
    for await (const chunk of isGzip ? stream.pipe(createGunzip()) : stream) {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.includes("initial-events-end")) break;
    }
    return bytes.subarray(0, bytes.indexOf("initial-events-end"));
  };
  for (const accept of encodings) {
    const expected = await watched(whole, accept);
    t.true(expected.length > 80_000 && expected.equals(await watched(large, accept)), accept);
    t.true(expected.equals(await watched(large, accept, true)), `${accept} with gzip`);
  }
});
