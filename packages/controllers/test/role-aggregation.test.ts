import { setTimeout } from "node:timers/promises";
import { type KubernetesObject, objectsIn } from "@quorate/object";
import test from "ava";
import { RoleAggregation } from "../src/roles/role-aggregation.ts";
import { changeObject, serverContext } from "../src/write-as-server.ts";
import { controlPlane } from "./support/control-plane.ts";

const GROUP = "rbac.authorization.k8s.io";

const rule = (resource: string) => ({ apiGroups: [""], resources: [resource], verbs: ["get"] });

function role(
  name: string,
  more: Partial<KubernetesObject>,
  labels?: Record<string, string>,
): KubernetesObject {
  return {
    kind: "ClusterRole",
    apiVersion: `${GROUP}/v1`,
    metadata: { name, ...(labels && { labels }) },
    ...more,
  };
}

const sumOf = (label: string) => ({ clusterRoleSelectors: [{ matchLabels: { [label]: "true" } }] });

test("a role has the rules of those that it selects, sums among them, and loses what goes", async (t) => {
  const plane = await controlPlane(t);
  const aggregation = new RoleAggregation(plane);
  aggregation.start();
  t.teardown(() => aggregation.stop());
  const create = (object: KubernetesObject) => plane.create(GROUP, "clusterroles", object);
  await create(role("edit", { aggregationRule: sumOf("to-edit"), rules: [] }, { "to-admin": "true" }));
  await create(role("admin", { aggregationRule: sumOf("to-admin"), rules: [] }));
  await create(role("b-pods", { rules: [rule("pods"), rule("shared")] }, { "to-edit": "true" }));
  await create(role("a-maps", { rules: [rule("configmaps"), rule("shared")] }, { "to-edit": "true" }));
  await create(role("none", { rules: [rule("secrets")] }));
  const resources = (object: KubernetesObject | undefined) =>
    objectsIn(object, "rules").map((one) => (one["resources"] as string[])[0]);
  const at = [GROUP, "clusterroles", "", "admin"] as const;
  const admin = await plane.until(at, (object) => resources(object).length === 3);
  t.deepEqual(resources(admin), ["configmaps", "shared", "pods"]);
  const context = serverContext(plane.clock, "");
  await plane.store(GROUP, "clusterroles").delete("", "b-pods", {}, context);
  const after = await plane.until(at, (object) => resources(object).length === 2);
  t.deepEqual(resources(after), ["configmaps", "shared"]);
});

test("roles that aggregate each other come to rest", async (t) => {
  const plane = await controlPlane(t);
  const create = (object: KubernetesObject) => plane.create(GROUP, "clusterroles", object);
  for (const [name, other] of ["ab", "ba"] as const) {
    await create(role(name!, { aggregationRule: sumOf(name!), rules: [] }, { [other!]: "true" }));
    await create(role(`z${name}`, { rules: [rule(name!)] }, { [name!]: "true" }));
  }
  const aggregation = new RoleAggregation(plane);
  aggregation.start();
  t.teardown(() => aggregation.stop());
  for (const name of "ab")
    await plane.until([GROUP, "clusterroles", "", name], (object) => objectsIn(object, "rules").length === 2);
  const revision = await plane.kv.barrier();
  await setTimeout(300);
  t.is(await plane.kv.barrier(), revision);
});

for (const names of ["ab", "abc"]) {
  test(`a cycle of ${names.length} roles does not pass its members' own rules around`, async (t) => {
    const plane = await controlPlane(t);
    const create = (object: KubernetesObject) => plane.create(GROUP, "clusterroles", object);
    for (const [at, name] of [...names].entries()) {
      const next = names[(at + 1) % names.length]!;
      await create(role(name, { aggregationRule: sumOf(next), rules: [rule(name)] }, { [name]: "true" }));
    }
    await create(role("pods", { rules: [rule("pods")] }, { a: "true" }));
    await create(role("outside", { aggregationRule: sumOf("b") }));
    const aggregation = new RoleAggregation(plane);
    aggregation.start();
    t.teardown(() => aggregation.stop());
    const untilAllHave = async (resources: string) => {
      for (const name of [...names, "outside"]) {
        const has = (object: KubernetesObject | undefined) =>
          String(objectsIn(object, "rules").map((one) => one["resources"])) === resources;
        t.truthy(await plane.until([GROUP, "clusterroles", "", name], has));
      }
    };
    await untilAllHave("pods");
    await plane.store(GROUP, "clusterroles").delete("", "pods", {}, serverContext(plane.clock, ""));
    await untilAllHave("");
  });
}

test("a role whose write fails or stalls holds up no other, and is retried", async (t) => {
  const plane = await controlPlane(t);
  const create = (object: KubernetesObject) => plane.create(GROUP, "clusterroles", object);
  for (const name of ["denied", "stalled", "view"])
    await create(role(name, { aggregationRule: sumOf("all") }));
  const store = plane.store(GROUP, "clusterroles");
  const update = store.update.bind(store);
  const stall = Promise.withResolvers<void>();
  let isDenied = true;
  store.update = async (namespace, name, ...rest) => {
    if (name === "denied" && isDenied) throw new Error("denied by a webhook");
    if (name === "stalled") await stall.promise;
    return update(namespace, name, ...rest);
  };
  const aggregation = new RoleAggregation({ ...plane, log() {} });
  aggregation.start();
  t.teardown(() => {
    stall.resolve();
    return aggregation.stop();
  });
  const untilRules = (name: string, count: number) =>
    plane.until([GROUP, "clusterroles", "", name], (object) => objectsIn(object, "rules").length === count);
  await create(role("pods", { rules: [rule("pods")] }, { all: "true" }));
  await untilRules("view", 1);
  await store.delete("", "pods", {}, serverContext(plane.clock, ""));
  await untilRules("view", 0);
  await create(role("nodes", { rules: [rule("nodes")] }, { all: "true" }));
  await untilRules("view", 1);
  isDenied = false;
  stall.resolve();
  await untilRules("denied", 1);
  const at = [GROUP, "clusterroles", "", "stalled"] as const;
  t.truthy(
    await plane.until(at, (object) => String(objectsIn(object, "rules")[0]?.["resources"]) === "nodes"),
  );
});

test("a change decodes only the roles that are aggregated with it, and a removed label counts", async (t) => {
  const plane = await controlPlane(t);
  const create = (object: KubernetesObject) => plane.create(GROUP, "clusterroles", object);
  const untilRules = (name: string, count: number) =>
    plane.until([GROUP, "clusterroles", "", name], (object) => objectsIn(object, "rules").length === count);
  for (const name of ["edit", "view"]) await create(role(name, { aggregationRule: sumOf(name) }));
  await create(role("secrets", { rules: [rule("secrets")] }, { edit: "true" }));
  const aggregation = new RoleAggregation(plane);
  aggregation.start();
  t.teardown(() => aggregation.stop());
  await untilRules("edit", 1);
  const store = plane.store(GROUP, "clusterroles");
  const { items } = await store.list({ namespace: "" });
  const unrelated = items.find(({ name }) => name === "secrets")!;
  await create(role("nodes", { rules: [rule("nodes")] }, { view: "true" }));
  await untilRules("view", 1);
  let decoded = 0;
  for (const method of ["decode", "decodeSparsely"] as const) {
    const original = unrelated[method].bind(unrelated);
    unrelated[method] = () => {
      decoded++;
      return original();
    };
  }
  await create(role("pods", { rules: [rule("pods")] }, { view: "true" }));
  await untilRules("view", 2);
  await changeObject(store, plane.clock, {
    namespace: "",
    name: "pods",
    change: ({ metadata }) => delete metadata.labels,
  });
  await untilRules("view", 1);
  t.is(decoded, 0);
});

test("no role loses rules while the controller starts on many roles", async (t) => {
  const plane = await controlPlane(t);
  const create = (object: KubernetesObject) => plane.create(GROUP, "clusterroles", object);
  const names = Array.from({ length: 450 }, (_, i) => `part-${i}`);
  await create(role("all", { aggregationRule: sumOf("all"), rules: names.map(rule) }));
  await Promise.all(names.map((name) => create(role(name, { rules: [rule(name)] }, { all: "true" }))));
  await create(role("view", { aggregationRule: sumOf("all") }));
  const before = await plane.until([GROUP, "clusterroles", "", "all"], () => true);
  const aggregation = new RoleAggregation(plane);
  aggregation.start();
  await plane.until([GROUP, "clusterroles", "", "view"], (view) => objectsIn(view, "rules").length === 450);
  await aggregation.stop();
  t.deepEqual(await plane.until([GROUP, "clusterroles", "", "all"], () => true), before);
});
