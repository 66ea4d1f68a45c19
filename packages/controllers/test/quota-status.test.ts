import type { JsonObject, KubernetesObject } from "@quorate/object";
import type { ConvertObjects, StoredObject } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { QuotaStatus } from "../src/quota/quota-status.ts";
import { usageMeter } from "../src/quota/usage-meter.ts";
import { changeObject, serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";
import { defineConvertedDials } from "./support/converted-dials.ts";

const NAMESPACE = "default";

function quotaOf(name: string, spec: JsonObject): KubernetesObject {
  return { kind: "ResourceQuota", apiVersion: "v1", metadata: { name, namespace: NAMESPACE }, spec };
}

function createPod(plane: ControlPlane, name: string, cpu: string, nodeName = ""): Promise<StoredObject> {
  return plane.create("", "pods", {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name, namespace: NAMESPACE },
    spec: { nodeName, containers: [{ name: "main", image: "main", resources: { requests: { cpu } } }] },
  });
}

async function startedPlane(t: ExecutionContext, convert?: ConvertObjects) {
  const plane = await controlPlane(t, convert);
  const controller = new QuotaStatus(plane);
  controller.start();
  t.teardown(() => controller.stop());
  const untilUsed = async (name: string, used: JsonObject) => {
    const matches = (quota?: KubernetesObject) =>
      Object.entries(used).every(([key, value]) => (quota?.status?.used as JsonObject)?.[key] === value);
    const quota = await plane.until(["", "resourcequotas", NAMESPACE, name], matches);
    t.deepEqual(quota?.status?.used, used);
  };
  const changePod = (name: string, part: "spec" | "status", fields: JsonObject) =>
    changeObject(plane.store("", "pods"), plane.clock, {
      ...{ namespace: NAMESPACE, name, manager: "test" },
      ...(part === "status" && { subresource: part }),
      change: (pod) => {
        pod[part] = { ...pod[part], ...fields };
        return true;
      },
    });
  const charge = (name: string, used: Record<string, string>) =>
    changeObject(plane.store("", "resourcequotas"), plane.clock, {
      ...{ namespace: NAMESPACE, name, subresource: "status" },
      change: (quota) => {
        quota.status = { ...quota.status, used };
        return true;
      },
    });
  return { plane, untilUsed, changePod, charge };
}

test("usage follows pods that are created, finish and are deleted", async (t) => {
  const { plane, untilUsed, changePod } = await startedPlane(t);
  await Promise.all(["a", "b"].map((name) => createPod(plane, name, "1")));
  const hard = { cpu: "10", pods: "10", "count/pods": "10" };
  await plane.create("", "resourcequotas", quotaOf("all", { hard }));
  await untilUsed("all", { cpu: "2", pods: "2", "count/pods": "2" });
  await createPod(plane, "c", "500m");
  await untilUsed("all", { cpu: "2500m", pods: "3", "count/pods": "3" });
  await changePod("a", "status", { phase: "Succeeded" });
  await untilUsed("all", { cpu: "1500m", pods: "2", "count/pods": "3" });
  await plane.store("", "pods").delete(NAMESPACE, "b", {}, serverContext(plane.clock, NAMESPACE));
  await untilUsed("all", { cpu: "500m", pods: "1", "count/pods": "2" });
});

test("a deletion leaves the charges of pods that are not stored yet", async (t) => {
  const { plane, untilUsed, charge } = await startedPlane(t);
  plane.clock.now = () => 0;
  await createPod(plane, "a", "1");
  await plane.create("", "resourcequotas", quotaOf("all", { hard: { pods: "5" } }));
  await untilUsed("all", { pods: "1" });
  await charge("all", { pods: "5" });
  await plane.store("", "pods").delete(NAMESPACE, "a", {}, serverContext(plane.clock, NAMESPACE));
  await untilUsed("all", { pods: "4" });
});

test("the charge of a write that failed is released without a resync", async (t) => {
  const { plane, untilUsed, charge } = await startedPlane(t);
  await plane.create("", "resourcequotas", quotaOf("all", { hard: { pods: "5" } }));
  await untilUsed("all", { pods: "0" });
  await charge("all", { pods: "5" });
  await untilUsed("all", { pods: "0" });
});

test("a pod that is stuck in Terminating is released one grace period after its deletion time", async (t) => {
  const { plane, untilUsed } = await startedPlane(t);
  for (const [name, gracePeriodSeconds] of Object.entries({ stuck: 60, stopping: 100 })) {
    await createPod(plane, name, "1", "node");
    const context = serverContext(plane.clock, NAMESPACE);
    await plane.store("", "pods").delete(NAMESPACE, name, { gracePeriodSeconds }, context);
  }
  plane.clock.wallMs = () => Date.now() + 130_000;
  const hard = { cpu: "10", pods: "10", "count/pods": "10" };
  await plane.create("", "resourcequotas", quotaOf("all", { hard }));
  await untilUsed("all", { cpu: "1", pods: "1", "count/pods": "2" });
});

test("a pod that changes its scope moves between quotas", async (t) => {
  const { plane, untilUsed, changePod } = await startedPlane(t);
  await createPod(plane, "a", "1");
  for (const scope of ["Terminating", "NotTerminating"]) {
    const quota = quotaOf(scope.toLowerCase(), { hard: { pods: "10" }, scopes: [scope] });
    await plane.create("", "resourcequotas", quota);
  }
  await untilUsed("notterminating", { pods: "1" });
  await untilUsed("terminating", { pods: "0" });
  await changePod("a", "spec", { activeDeadlineSeconds: 60 });
  await untilUsed("notterminating", { pods: "0" });
  await untilUsed("terminating", { pods: "1" });
});

test("a quota with a VolumeAttributesClass scope counts the claims of that class", async (t) => {
  const { plane, untilUsed } = await startedPlane(t);
  for (const name of ["gold", "silver"]) {
    await plane.create("", "persistentvolumeclaims", {
      kind: "PersistentVolumeClaim",
      apiVersion: "v1",
      metadata: { name, namespace: NAMESPACE },
      spec: {
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
        volumeAttributesClassName: name,
      },
    });
  }
  const matchExpressions = [{ scopeName: "VolumeAttributesClass", operator: "In", values: ["gold"] }];
  const spec = { hard: { "requests.storage": "9Gi" }, scopeSelector: { matchExpressions } };
  await plane.create("", "resourcequotas", quotaOf("gold", spec));
  await untilUsed("gold", { "requests.storage": "1Gi" });
});

test("a deletion soon after a count waits for the next, by the number of objects", async (t) => {
  const { plane, untilUsed } = await startedPlane(t);
  plane.clock.now = () => 0;
  await Promise.all(Array.from({ length: 20 }, (_, i) => createPod(plane, `p${i}`, "250m")));
  await plane.create("", "resourcequotas", quotaOf("all", { hard: { cpu: "10" } }));
  await untilUsed("all", { cpu: "5" });
  const delays: number[] = [];
  const setTimer = plane.clock.setTimer.bind(plane.clock);
  plane.clock.setTimer = (delayMs, fire) => {
    delays.push(delayMs);
    return setTimer(delayMs, fire);
  };
  await plane.store("", "pods").delete(NAMESPACE, "p0", {}, serverContext(plane.clock, NAMESPACE));
  await untilUsed("all", { cpu: "4750m" });
  t.true(delays.includes(2));
});

test("a revision is decoded once for all counts and quotas, and equal usages are shared", async (t) => {
  const plane = await controlPlane(t);
  let decodes = 0;
  const pods = (await Promise.all(["a", "b"].map((name) => createPod(plane, name, "1")))).map((pod) => {
    const decodeSparsely = () => {
      decodes++;
      return pod.decodeSparsely();
    };
    return { decodeSparsely } as StoredObject;
  });
  const meters = ["a", "b"].map((name) => usageMeter(quotaOf(name, {}), plane.store("", "pods").resource));
  const usages = new Set(meters.flatMap((measure) => [...pods, ...pods].map(measure)));
  t.is(decodes, 2);
  t.deepEqual(
    [...usages].map(({ resources }) => String(resources.get("requests.cpu"))),
    ["1"],
  );
});

test("equal usages of different formats are not shared", async (t) => {
  const plane = await controlPlane(t);
  const measure = usageMeter(quotaOf("all", {}), plane.store("", "pods").resource);
  const twice = (...amounts: string[]) => {
    const containers = amounts.map((memory) => ({ resources: { requests: { memory } } }));
    const pod = { decodeSparsely: () => ({ metadata: {}, spec: { containers } }) } as unknown as StoredObject;
    return String(measure(pod).resources.get("requests.memory")!.times(2));
  };
  t.deepEqual([twice("2Ki", "512"), twice("2560")], ["5Ki", "5120"]);
});

test("a resource that can't be listed keeps its usage, and the others are still counted", async (t) => {
  const { plane, untilUsed } = await startedPlane(t);
  await createPod(plane, "a", "1");
  const metadata = { name: "a", namespace: NAMESPACE };
  await plane.create("", "configmaps", { kind: "ConfigMap", apiVersion: "v1", metadata });
  await plane.create("", "resourcequotas", quotaOf("all", { hard: { configmaps: "9", pods: "9" } }));
  await untilUsed("all", { configmaps: "1", pods: "1" });
  const maps = plane.store("", "configmaps");
  const { list } = maps;
  maps.list = () => Promise.reject(new Error("an object is unreadable"));
  const context = serverContext(plane.clock, NAMESPACE);
  await maps.delete(NAMESPACE, "a", {}, context);
  await plane.store("", "pods").delete(NAMESPACE, "a", {}, context);
  await untilUsed("all", { configmaps: "1", pods: "0" });
  maps.list = list;
  await untilUsed("all", { configmaps: "0", pods: "0" });
});

test("custom resources are counted while their conversion webhook is down", async (t) => {
  const { plane, untilUsed } = await startedPlane(t, () => Promise.reject(new Error("the webhook is down")));
  const storeAsV2 = await defineConvertedDials(plane);
  const metadata = { name: "d", namespace: NAMESPACE };
  await plane.create("example.com", "dials", { kind: "Dial", apiVersion: "example.com/v1", metadata });
  await storeAsV2();
  await plane.create("", "resourcequotas", quotaOf("all", { hard: { "count/dials.example.com": "9" } }));
  await untilUsed("all", { "count/dials.example.com": "1" });
});
