import type { KubernetesObject } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import type { Controller, ControllerContext } from "../src/controller.ts";
import { CrdController } from "../src/crd/crd-controller.ts";
import { GarbageCollector } from "../src/garbage/garbage-collector.ts";
import { deleteNamespaceContent } from "../src/namespace/namespace-content.ts";
import { serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";
import { defineConvertedDials } from "./support/converted-dials.ts";

const SECRET = "/registry/secrets/default/s";
const CRD = "/registry/apiextensions.k8s.io/customresourcedefinitions/dials.example.com";
const OWNER = ["", "configmaps", "default", "owner"] as const;
const isGone = (object: KubernetesObject | undefined) => object === undefined;

/** Returns a function that restores the value. */
async function corrupt({ kv, stores }: ControlPlane, path: string): Promise<() => Promise<unknown>> {
  const key = Buffer.from(path);
  const [stored] = (await kv.range({ key })).kvs;
  const value = stored && Buffer.from(stored.value);
  await kv.put({ key, value: Buffer.from("junk") });
  await stores.latest();
  return () => (value ? kv.put({ key, value }) : kv.deleteRange({ key }));
}

/** Resolves to the reason in the controller's first warning that matches. */
function start(
  t: ExecutionContext,
  plane: ControlPlane,
  Type: new (context: ControllerContext) => Controller = GarbageCollector,
  warning = /a deletion waits/,
): Promise<unknown> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const controller = new Type({
    ...plane,
    log: (level, message, fields) => level === "warn" && warning.test(message) && resolve(fields?.["why"]),
  });
  controller.start();
  t.teardown(() => controller.stop());
  return promise;
}

/** Returns the metadata of a dependent. */
async function createOwner(plane: ControlPlane) {
  const type = { kind: "ConfigMap", apiVersion: "v1" };
  const metadata = { name: "owner", namespace: "default" };
  const uid = (await plane.create("", "configmaps", { ...type, metadata })).metadataValue("uid")!;
  const ownerReferences = [{ ...type, name: "owner", uid, blockOwnerDeletion: true }];
  return { name: "s", namespace: "default", ownerReferences };
}

const removeOwner = (plane: ControlPlane, propagationPolicy: "Orphan" | "Foreground") =>
  plane
    .store("", "configmaps")
    .delete("default", "owner", { propagationPolicy }, serverContext(plane.clock, "default"));

/** Resolves once the collector has synced, which its first deletion shows. */
async function untilCollecting(plane: ControlPlane): Promise<void> {
  const type = { kind: "ConfigMap", apiVersion: "v1" };
  const metadata = { name: "c", namespace: "default", ownerReferences: [{ ...type, name: "x", uid: "x" }] };
  await plane.create("", "configmaps", { ...type, metadata });
  await plane.until(["", "configmaps", "default", "c"], isGone);
}

const unlessOwnerGoes = (plane: ControlPlane, why: Promise<unknown>) =>
  Promise.race([why, plane.until(OWNER, isGone).then(() => "the owner is gone")]);

for (const policy of ["Orphan", "Foreground"] as const) {
  for (const when of ["before", "after"]) {
    test(`${policy} applies to a dependent that became unreadable ${when} the start`, async (t) => {
      const plane = await controlPlane(t);
      await plane.create("", "secrets", {
        kind: "Secret",
        apiVersion: "v1",
        metadata: await createOwner(plane),
      });
      let restore = when === "before" ? await corrupt(plane, SECRET) : undefined;
      const why = start(t, plane);
      await untilCollecting(plane);
      restore ??= await corrupt(plane, SECRET);
      await removeOwner(plane, policy);
      const outcome = policy === "Orphan" ? "secrets default/s can't be read" : "the owner is gone";
      t.is(await unlessOwnerGoes(plane, why), outcome);
      await restore();
      await plane.until(policy === "Orphan" ? OWNER : ["", "secrets", "default", "s"], isGone);
      const { name, ownerReferences } = (await plane.find("", "secrets", "default", "s"))?.metadata ?? {};
      t.deepEqual([name, ownerReferences], [policy === "Orphan" ? "s" : undefined, undefined]);
    });
  }
}

test("an object that was created unreadable holds only owners of its namespace, until it goes", async (t) => {
  const plane = await controlPlane(t);
  const why = start(t, plane);
  await untilCollecting(plane);
  await corrupt(plane, "/registry/secrets/other/s");
  await corrupt(plane, "/registry/clusterroles/r");
  const remove = await corrupt(plane, SECRET);
  await createOwner(plane);
  await removeOwner(plane, "Orphan");
  t.is(await unlessOwnerGoes(plane, why), "secrets default/s can't be read");
  await remove();
  await plane.until(OWNER, isGone);
});

test("Orphan waits for the custom resources of an unreadable CRD", async (t) => {
  const plane = await controlPlane(t);
  await defineConvertedDials(plane);
  const metadata = await createOwner(plane);
  await plane.create("example.com", "dials", { kind: "Dial", apiVersion: "example.com/v1", metadata });
  const why = start(t, plane);
  await untilCollecting(plane);
  const restore = await corrupt(plane, CRD);
  await removeOwner(plane, "Orphan");
  t.is(await unlessOwnerGoes(plane, why), "customresourcedefinitions dials.example.com can't be read");
  await restore();
  await plane.until(OWNER, isGone);
  const dial = await plane.find("example.com", "dials", "default", "s");
  t.deepEqual([dial?.metadata.name, dial?.metadata.ownerReferences], ["s", undefined]);
});

test("Orphan waits for a resource whose watch keeps failing", async (t) => {
  const plane = await controlPlane(t);
  await createOwner(plane);
  await removeOwner(plane, "Orphan");
  plane.store("", "secrets").watch = () => Promise.reject(new Error("the store is down"));
  t.is(await unlessOwnerGoes(plane, start(t, plane)), "the watch of secrets has not synced");
});

test("an owner that becomes unreadable with its CRD does not count as deleted", async (t) => {
  const plane = await controlPlane(t);
  await defineConvertedDials(plane);
  const type = { kind: "Dial", apiVersion: "example.com/v1" };
  const metadata = { name: "s", namespace: "default" };
  const uid = (await plane.create("example.com", "dials", { ...type, metadata })).metadataValue("uid")!;
  const owned = { ...metadata, ownerReferences: [{ ...type, name: "s", uid }] };
  await plane.create("", "secrets", { kind: "Secret", apiVersion: "v1", metadata: owned });
  const retried = Promise.withResolvers<string>();
  const collector = new GarbageCollector({
    ...plane,
    log: (_level, _message, fields) =>
      /no resource of kind/.test(`${fields?.["why"]}`) && retried.resolve("kept"),
  });
  collector.start();
  t.teardown(() => collector.stop());
  await untilCollecting(plane);
  await corrupt(plane, "/registry/example.com/dials/default/s");
  await corrupt(plane, CRD);
  const deleted = plane.until(["", "secrets", "default", "s"], isGone).then(() => "deleted");
  t.is(await Promise.race([retried.promise, deleted]), "kept");
  await plane.kv.deleteRange({ key: Buffer.from(SECRET) });
  await deleted;
});

test("a namespace is not empty while a CRD is unreadable", async (t) => {
  const plane = await controlPlane(t);
  await corrupt(plane, CRD);
  const metadata = { name: "default", deletionTimestamp: "2020-01-01T00:00:00Z" };
  const { result } = await deleteNamespaceContent(plane, metadata, undefined);
  t.regex(result.errors.join(), /custom resources may remain.*dials\.example\.com/);
});

test("a CRD's names are not accepted while another of its group is unreadable", async (t) => {
  const plane = await controlPlane(t);
  const crds = ["apiextensions.k8s.io", "customresourcedefinitions"] as const;
  const remove = await corrupt(plane, CRD);
  const why = start(t, plane, CrdController, /failed to reconcile/);
  await plane.create(...crds, {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "knobs.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "knobs", kind: "Dial" },
      versions: [
        { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } },
      ],
    },
  });
  t.regex(String(await why), /names may be taken.*dials\.example\.com/);
  await remove();
  await plane.until([...crds, "", "knobs.example.com"], (crd) => /"Established"/.test(JSON.stringify(crd)));
});
