import { setImmediate as nextTurn } from "node:timers/promises";
import { keysAtWork } from "@quorate/client/work-queue";
import { expired, type JsonObject } from "@quorate/object";
import type { ObjectWatch } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { attributesClassProtection, claimProtection } from "../src/protection/storage-protection.ts";
import { serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";

test("a claim stays while a scheduled pod uses it, and goes with the pod", async (t) => {
  const plane = await controlPlane(t);
  const protection = claimProtection(plane);
  protection.start();
  t.teardown(() => protection.stop());
  for (const name of ["used", "free"]) {
    await plane.create("", "persistentvolumeclaims", {
      kind: "PersistentVolumeClaim",
      apiVersion: "v1",
      metadata: { name, namespace: "default", finalizers: ["kubernetes.io/pvc-protection"] },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    });
  }
  await plane.create("", "pods", {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name: "user", namespace: "default" },
    spec: {
      nodeName: "node",
      containers: [{ name: "main", image: "main" }],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "used" } }],
    },
  });
  const context = serverContext(plane.clock, "default");
  const claims = plane.store("", "persistentvolumeclaims");
  await Promise.all(["used", "free"].map((name) => claims.delete("default", name, {}, context)));
  await plane.until(["", "persistentvolumeclaims", "default", "free"], (claim) => claim === undefined);
  t.truthy((await plane.find("", "persistentvolumeclaims", "default", "used"))?.metadata.deletionTimestamp);
  await plane.store("", "pods").delete("default", "user", { gracePeriodSeconds: 0 }, context);
  await plane.until(["", "persistentvolumeclaims", "default", "used"], (claim) => claim === undefined);
  t.pass();
});

/** A scheduled pod with an ephemeral volume, and a terminating claim of that volume's name. */
async function createWithClaim(plane: ControlPlane, name: string, isOwned = true): Promise<void> {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const pod = await plane.create("", "pods", {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name, namespace: "default" },
    spec: {
      nodeName: "node",
      containers: [{ name: "main", image: "main" }],
      volumes: [{ name: "data", ephemeral: { volumeClaimTemplate: { spec } } }],
    },
  });
  const owner = { apiVersion: "v1", kind: "Pod", name, uid: pod.metadataValue("uid")!, controller: true };
  await plane.create("", "persistentvolumeclaims", {
    kind: "PersistentVolumeClaim",
    apiVersion: "v1",
    metadata: {
      name: `${name}-data`,
      namespace: "default",
      finalizers: ["kubernetes.io/pvc-protection"],
      ownerReferences: isOwned ? [owner] : [],
    },
    spec,
  });
  const context = serverContext(plane.clock, "default");
  await plane.store("", "persistentvolumeclaims").delete("default", `${name}-data`, {}, context);
}

test("an ephemeral volume holds only its pod's own claim, until the pod has shut down", async (t) => {
  const plane = await controlPlane(t);
  const protection = claimProtection(plane);
  protection.start();
  t.teardown(() => protection.stop());
  await createWithClaim(plane, "owner");
  await createWithClaim(plane, "other", false);
  await plane.until(["", "persistentvolumeclaims", "default", "other-data"], (claim) => claim === undefined);
  t.truthy(await plane.find("", "persistentvolumeclaims", "default", "owner-data"));
  const options = { gracePeriodSeconds: 0, propagationPolicy: "Foreground" } as const;
  await plane.store("", "pods").delete("default", "owner", options, serverContext(plane.clock, "default"));
  await plane.until(["", "persistentvolumeclaims", "default", "owner-data"], (claim) => claim === undefined);
  t.deepEqual((await plane.find("", "pods", "default", "owner"))?.metadata.finalizers, [
    "foregroundDeletion",
  ]);
});

test("the deletion of a pod rechecks only its own claims", async (t) => {
  const plane = await controlPlane(t);
  const pods = plane.store("", "pods");
  const claims = plane.store("", "persistentvolumeclaims");
  const context = serverContext(plane.clock, "default");
  const names = ["a", "b", "c", "d"];
  for (const name of names) await createWithClaim(plane, name);
  const checked: string[] = [];
  const get = claims.get.bind(claims);
  claims.get = (namespace, name, options) => get(namespace, name, options).finally(() => checked.push(name));
  const protection = claimProtection(plane);
  protection.start();
  t.teardown(() => protection.stop());
  const untilIdle = async () => {
    while (checked.length < names.length || keysAtWork(plane.clock).length > 0) await nextTurn();
  };
  await untilIdle();
  const before = checked.length;
  await pods.delete("default", "a", { gracePeriodSeconds: 0 }, context);
  await plane.until(["", "persistentvolumeclaims", "default", "a-data"], (claim) => claim === undefined);
  await untilIdle();
  t.deepEqual([...new Set(checked.slice(before))], ["a-data"]);
  t.is((await claims.list({ namespace: "default" })).items.length, 3);
});

test("claims are released without a list of pods, and one that fails holds up no other", async (t) => {
  const plane = await controlPlane(t);
  const [pods, claims] = [plane.store("", "pods"), plane.store("", "persistentvolumeclaims")];
  const names = Array.from({ length: 40 }, (_, i) => `p${i}`);
  for (const name of names) await createWithClaim(plane, name, false);
  let lists = 0;
  const list = pods.list.bind(pods);
  pods.list = (options) => list(options).finally(() => lists++);
  const update = claims.update.bind(claims);
  claims.update = (namespace, name, ...rest) =>
    name === "p1-data" ? Promise.reject(new Error("denied")) : update(namespace, name, ...rest);
  const protection = claimProtection({ ...plane, log() {} });
  protection.start();
  t.teardown(() => protection.stop());
  const untilGone = (name: string) =>
    plane.until(["", "persistentvolumeclaims", "default", `${name}-data`], (claim) => claim === undefined);
  for (const name of names) if (name !== "p1") await untilGone(name);
  t.is(lists, 0);
  claims.update = update;
  await untilGone("p1");
});

/** Starts the controller, and resolves once it has released a claim, and so has counted the pods. */
async function startCounting(t: ExecutionContext, plane: ControlPlane): Promise<void> {
  const protection = claimProtection(plane);
  protection.start();
  t.teardown(() => protection.stop());
  await createWithClaim(plane, "free", false);
  await plane.until(["", "persistentvolumeclaims", "default", "free-data"], (claim) => claim === undefined);
}

test("a relist of the pods releases only the claim of one that was deleted meanwhile", async (t) => {
  const plane = await controlPlane(t);
  const pods = plane.store("", "pods");
  const open = pods.watch.bind(pods);
  const [opened, deleted] = [Promise.withResolvers<ObjectWatch>(), Promise.withResolvers<void>()];
  pods.watch = (options) => {
    pods.watch = (again) => deleted.promise.then(() => open(again));
    opened.resolve(open(options));
    return opened.promise;
  };
  for (const name of ["a-kept", "deleted"]) await createWithClaim(plane, name);
  await startCounting(t, plane);
  ((await opened.promise) as ObjectWatch & { fail(error: Error): void }).fail(expired("compacted"));
  await pods.delete("default", "deleted", { gracePeriodSeconds: 0 }, serverContext(plane.clock, "default"));
  deleted.resolve();
  await plane.until(["", "persistentvolumeclaims", "default", "deleted-data"], (one) => one === undefined);
  t.truthy(await plane.find("", "persistentvolumeclaims", "default", "a-kept-data"));
});

test("a pod that can't be read holds the claims of its namespace only, until it goes", async (t) => {
  const plane = await controlPlane(t);
  const junk = (namespace: string) => ({ key: Buffer.from(`/registry/pods/${namespace}/junk`) });
  const why = Promise.withResolvers<unknown>();
  await plane.kv.put({ ...junk("other"), value: Buffer.from("junk") });
  await startCounting(t, {
    ...plane,
    log: (_level, message, fields) => message.includes("could not sync") && why.resolve(fields?.["why"]),
  });
  await plane.kv.put({ ...junk("default"), value: Buffer.from("junk") });
  await createWithClaim(plane, "held", false);
  const gone = plane.until(
    ["", "persistentvolumeclaims", "default", "held-data"],
    (one) => one === undefined,
  );
  t.is(await Promise.race([why.promise, gone]), "held-data: pods default/junk can't be read");
  await plane.kv.deleteRange(junk("default"));
  await gone;
});

test("an attributes class stays as long as a claim names it in any field", async (t) => {
  const plane = await controlPlane(t);
  const [group, resource] = ["storage.k8s.io", "volumeattributesclasses"];
  const context = serverContext(plane.clock, "default");
  await plane.create("", "persistentvolumeclaims", {
    kind: "PersistentVolumeClaim",
    apiVersion: "v1",
    metadata: { name: "data", namespace: "default" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  const setStatus = (status: JsonObject) =>
    plane
      .store("", "persistentvolumeclaims")
      .update("default", "data", (claim) => ({ ...claim!, status }), { ...context, subresource: "status" });
  await setStatus({
    currentVolumeAttributesClassName: "current",
    modifyVolumeStatus: { status: "InProgress", targetVolumeAttributesClassName: "target" },
  });
  for (const name of ["current", "target", "unused"]) {
    const metadata = { name, finalizers: ["kubernetes.io/vac-protection"] };
    const fields = { driverName: "disk.example.com", parameters: { iops: "1" } };
    await plane.create(group, resource, {
      kind: "VolumeAttributesClass",
      apiVersion: `${group}/v1`,
      metadata,
      ...fields,
    });
    await plane.store(group, resource).delete("", name, {}, serverContext(plane.clock, ""));
  }
  const protection = attributesClassProtection(plane);
  protection.start();
  t.teardown(() => protection.stop());
  const leftAfter = async (name: string) => {
    await plane.until([group, resource, "", name], (one) => one === undefined);
    while (keysAtWork(plane.clock).length > 0) await nextTurn();
    return (await plane.store(group, resource).list({ namespace: "" })).items.map((one) => one.name);
  };
  t.deepEqual(await leftAfter("unused"), ["current", "target"]);
  await setStatus({ currentVolumeAttributesClassName: "target" });
  t.deepEqual(await leftAfter("current"), ["target"]);
  await plane.store("", "persistentvolumeclaims").delete("default", "data", {}, context);
  t.deepEqual(await leftAfter("target"), []);
});
