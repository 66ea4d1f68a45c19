import type { KvErrorCode } from "@quorate/mvcc";
import { badRequest, type KubernetesObject } from "@quorate/object";
import test from "ava";
import { configMap, context, openFaulty } from "./support/open-stores.ts";
import { refusal } from "./support/refusal.ts";

const STATUSES: readonly (readonly [KvErrorCode, number, string])[] = [
  ["NO_LEADER", 503, "ServiceUnavailable"],
  ["UNAVAILABLE", 503, "ServiceUnavailable"],
  ["STOPPED", 503, "ServiceUnavailable"],
  ["TIMEOUT", 504, "Timeout"],
  ["LEADER_CHANGED", 504, "Timeout"],
  ["FUTURE_REVISION", 503, "ServiceUnavailable"],
  ["TOO_MANY_REQUESTS", 429, "TooManyRequests"],
  ["REQUEST_TOO_LARGE", 413, "RequestEntityTooLarge"],
  ["NO_SPACE", 507, "InternalError"],
  ["CORRUPT", 500, "InternalError"],
];

for (const [code, status, reason] of STATUSES) {
  test(`${code} of the store is a ${status}`, async (t) => {
    const { configMaps, faulty } = await openFaulty(t);
    faulty.nextTxnFailure = { code, isDone: false };
    const refused = await refusal(t, configMaps.create(configMap("a"), context("ns")));
    t.like(refused, { code: status, reason, kind: "Status", status: "Failure" });
  });
}

test("a delete with an unknown outcome is not repeated on the object's successor", async (t) => {
  const { configMaps, faulty } = await openFaulty(t);
  await configMaps.create(configMap("a"), context("ns"));
  const meanwhile = async () => void (await configMaps.create(configMap("a", { k: "new" }), context("ns")));
  faulty.nextTxnFailure = { code: "LEADER_CHANGED", isDone: true, meanwhile };
  t.is((await refusal(t, configMaps.delete("ns", "a", {}, context("ns")))).code, 504);
  t.deepEqual((await configMaps.get("ns", "a")).decode().data, { k: "new" });
});

test("a create with an unknown outcome does not undo a later delete", async (t) => {
  const { configMaps, faulty } = await openFaulty(t);
  const meanwhile = async () => void (await configMaps.delete("ns", "a", {}, context("ns")));
  faulty.nextTxnFailure = { code: "LEADER_CHANGED", isDone: true, meanwhile };
  t.is((await refusal(t, configMaps.create(configMap("a"), context("ns")))).code, 504);
  t.is((await refusal(t, configMaps.get("ns", "a"))).code, 404);
});

test("an update with an unknown outcome does not claim another client's equal write", async (t) => {
  const { configMaps, faulty } = await openFaulty(t);
  await configMaps.create(configMap("a"), context("ns"));
  const update = () => configMaps.update("ns", "a", () => configMap("a", { count: "1" }), context("ns"));
  faulty.nextTxnFailure = {
    code: "LEADER_CHANGED",
    isDone: false,
    meanwhile: async () => void (await update()),
  };
  t.is((await refusal(t, update())).code, 504);
});

test("in a full store a deletion makes room for its own mark", async (t) => {
  const { configMaps, faulty } = await openFaulty(t);
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}".repeat(100), kept: "yes" };
  const made = await configMaps.create(
    configMap("a", {}, { annotations, finalizers: ["x.io/y"] }),
    context("ns"),
  );
  faulty.nextTxnFailure = { code: "NO_SPACE", isDone: false };
  const { object } = await configMaps.delete("ns", "a", {}, context("ns"));
  t.truthy(object.decode().metadata.deletionTimestamp);
  t.deepEqual(object.decode().metadata.annotations, { kept: "yes" });
  t.true(object.json.length < made.json.length);
});

test("a controller's deleteCollection goes on past an object whose deletion is denied", async (t) => {
  const { configMaps } = await openFaulty(t);
  for (let i = 100; i < 200; i++) await configMaps.create(configMap(`c${i}`), context("ns"));
  const admit = async ({ metadata }: KubernetesObject) => {
    if (metadata.name === "c100") throw badRequest("it stays");
    await new Promise((resolve) => setTimeout(resolve, 5));
  };
  const write = context("ns", "", { admit, confirmList: async () => {} });
  t.is((await refusal(t, configMaps.deleteCollection({ namespace: "ns" }, {}, write))).message, "it stays");
  t.is((await configMaps.list({ namespace: "ns" })).items.length, 1);
});
