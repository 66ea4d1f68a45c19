/** A store whose values are encrypted is still a `Kv`, whether keys are at hand or have to be asked for. */
import { hasCode, SystemClock, silent } from "@quorate/base";
import { LocalKv, type WatchSink } from "@quorate/mvcc";
import { type ContractTest, type KvHarness, kvContract } from "@quorate/mvcc/contract";
import test from "ava";
import { AesGcmTransformer } from "../src/aes-gcm-transformer.ts";
import { EncryptedKv } from "../src/encrypted-kv.ts";
import type { Transformer } from "../src/transformer.ts";

const secrets = { group: "", resource: "secrets", name: "secrets" };
const cipher = new AesGcmTransformer(Buffer.alloc(32, 7));
/** As where a KMS is asked for the key of every value. */
const slowCipher: Transformer = {
  encrypt: (value, place) => cipher.encrypt(value, place),
  decrypt: (sealed, place) =>
    new Promise((resolve) => setImmediate(() => resolve(cipher.decrypt(sealed, place)))),
};

async function harness(transformer: Transformer): Promise<KvHarness> {
  const inner = await LocalKv.open({ clock: new SystemClock() });
  const kv = new EncryptedKv(inner, { find: () => secrets }, { find: () => transformer }, silent);
  return { kv, close: () => inner.close() };
}

/** What looks at values in the store itself; the API server does not ask for it. */
const BY_VALUE = [
  "every sort target orders both ways",
  "limit, count and more agree, whatever the order",
  "every compare target and result decides as etcd's",
  "a compare of a range must hold for each key",
];

const titled =
  (name: string): ContractTest =>
  (title, body) => {
    if (!BY_VALUE.includes(title)) test(`${name}: ${title}`, (t) => body(t));
  };

kvContract({ test: titled("keys at hand"), factory: () => harness(cipher) });
kvContract({ test: titled("keys asked for"), factory: () => harness(slowCipher) });

test("a response waits for the end of a watch that is still decrypting", async (t) => {
  const inner = await LocalKv.open({ clock: new SystemClock() });
  t.teardown(() => inner.close());
  let source!: WatchSink;
  inner.watch = (_request, sink) => {
    source = sink;
    return { cancel() {}, requestProgress() {}, isBehind: () => false };
  };
  const kv = new EncryptedKv(inner, { find: () => secrets }, { find: () => slowCipher }, silent);
  const key = Buffer.from("a");
  await kv.put({ key, value: key });
  const [stored] = (await inner.range({ key })).kvs;
  const seen: string[] = [];
  kv.watch({ key }, { batch: () => seen.push("batch"), closed: () => seen.push("closed") });
  source.batch({ revision: 2, changes: [{ type: "put", kv: stored! }] });
  source.closed(new Error("a snapshot has replaced the state"));
  await kv.barrier();
  t.deepEqual(seen, ["batch", "closed"]);
});

test("a value that becomes readable between a list and its watch causes one relist", async (t) => {
  const inner = await LocalKv.open({ clock: new SystemClock() });
  t.teardown(() => inner.close());
  const kv = new EncryptedKv(inner, { find: () => secrets }, { find: () => undefined }, silent);
  const key = Buffer.from("a");
  await inner.put({ key, value: Buffer.from("k8s:enc:aesgcm:v1:key:") });
  await kv.range({ key });
  kv.rereadUnreadable();
  const ends: unknown[] = [];
  for (const _ of [1, 2]) {
    kv.watch({ key }, { batch() {}, closed: (error) => ends.push(hasCode(error, "COMPACTED")) });
    await kv.barrier();
  }
  t.deepEqual(ends, [true]);
});
