import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import { keysAtWork } from "@quorate/client/work-queue";
import { type JsonObject, type KubernetesObject, type ObjectMeta, objectsIn } from "@quorate/object";
import { pullInformers } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { claimProtection } from "../src/protection/storage-protection.ts";
import { changeObject, serverContext } from "../src/write-as-server.ts";
import { controlPlane } from "./support/control-plane.ts";

const namespace = "default";
const CLAIMS = "persistentvolumeclaims";
const SPEC = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const BY_BINDER = { annotations: { "pv.kubernetes.io/bind-completed": "yes" } };

async function setUp(t: ExecutionContext) {
  const plane = await controlPlane(t);
  const clock = new ManualClock();
  const protection = claimProtection({ ...plane, clock });
  protection.start();
  t.teardown(() => protection.stop());
  const setStatus = (resource: string, name: string, status: JsonObject) =>
    changeObject(plane.store("", resource), plane.clock, {
      ...{ namespace, name, subresource: "status" },
      change: (object: KubernetesObject) => {
        object.status = { ...object.status, ...status };
        return true;
      },
    });
  return {
    pods: plane.store("", "pods"),
    setStatus,
    createClaim: async (name: string, more: ObjectMeta, status: JsonObject = { phase: "Bound" }) => {
      const metadata = { name, namespace, ...more };
      await plane.create("", CLAIMS, {
        kind: "PersistentVolumeClaim",
        apiVersion: "v1",
        metadata,
        spec: SPEC,
      });
      await setStatus(CLAIMS, name, status);
    },
    createPod: (name: string, volume: JsonObject, more: JsonObject = {}) =>
      plane.create("", "pods", {
        ...{ kind: "Pod", apiVersion: "v1", metadata: { name, namespace } },
        spec: {
          containers: [{ name: "main", image: "main" }],
          volumes: [{ name: "data", ...volume }],
          ...more,
        },
      }),
    deletePod: (name: string) =>
      plane.store("", "pods").delete(namespace, name, {}, serverContext(plane.clock, namespace)),
    /** A claim's conditions once the controller has nothing left to do. */
    conditionsOf: async (name: string) => {
      await plane.stores.latest();
      while (pullInformers(clock).length > 0 || keysAtWork(clock).length > 0) await nextTurn();
      const claim = await plane.find("", CLAIMS, namespace, name);
      return objectsIn(claim?.status, "conditions").map((one) => `${one.type}=${one.status} ${one.reason}`);
    },
  };
}

const UNUSED = ["Unused=True NoPodsUsingPVC"];
const USED = ["Unused=False PodUsingPVC"];
const DATA = { persistentVolumeClaim: { claimName: "data" } };

test("a bound claim is unused unless a pod that has not terminated names it", async (t) => {
  const { createClaim, createPod, deletePod, setStatus, conditionsOf } = await setUp(t);
  await createClaim("data", BY_BINDER);
  t.deepEqual(await conditionsOf("data"), UNUSED);
  for (const name of ["first", "second"]) await createPod(name, DATA);
  t.deepEqual(await conditionsOf("data"), USED);
  await setStatus("pods", "first", { phase: "Succeeded" });
  t.deepEqual(await conditionsOf("data"), USED);
  await deletePod("second");
  t.deepEqual(await conditionsOf("data"), UNUSED);
});

test("a pod that is being deleted uses its claim while a container runs", async (t) => {
  const { createClaim, createPod, deletePod, setStatus, conditionsOf } = await setUp(t);
  await createClaim("data", BY_BINDER);
  await createPod("pod", DATA, { nodeName: "node" });
  const setState = (state: JsonObject) =>
    setStatus("pods", "pod", { containerStatuses: [{ name: "main", state }] });
  await setState({ running: {} });
  await deletePod("pod");
  t.deepEqual(await conditionsOf("data"), USED);
  await setState({ terminated: { exitCode: 0 } });
  t.deepEqual(await conditionsOf("data"), UNUSED);
});

test("the change of a pod is handled without a list of the others", async (t) => {
  const { pods, createClaim, createPod, conditionsOf } = await setUp(t);
  pods.list = () => Promise.reject(new Error("listed"));
  await createClaim("data", BY_BINDER);
  t.deepEqual(await conditionsOf("data"), UNUSED);
  await createPod("user", DATA);
  t.deepEqual(await conditionsOf("data"), USED);
});

test("an ephemeral volume uses only its pod's own claim", async (t) => {
  const { createClaim, createPod, conditionsOf } = await setUp(t);
  const volume = { ephemeral: { volumeClaimTemplate: { spec: SPEC } } };
  const uid = (await createPod("own", volume)).metadataValue("uid")!;
  await createPod("other", volume);
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "own", uid, controller: true }];
  for (const name of ["own-data", "other-data"]) await createClaim(name, { ...BY_BINDER, ownerReferences });
  t.deepEqual([await conditionsOf("own-data"), await conditionsOf("other-data")], [USED, UNUSED]);
});

test("a claim that no binder has bound gets no condition, but one that it has is corrected", async (t) => {
  const { createClaim, conditionsOf } = await setUp(t);
  await createClaim("pending", BY_BINDER, { phase: "Pending" });
  await createClaim("by-hand", {});
  const conditions = ["Resizing", "Unused"].map((type) => ({ type, status: "False", reason: "Old" }));
  await createClaim("stale", {}, { phase: "Bound", conditions });
  t.deepEqual([await conditionsOf("pending"), await conditionsOf("by-hand")], [[], []]);
  t.deepEqual(await conditionsOf("stale"), ["Resizing=False Old", ...UNUSED]);
});
