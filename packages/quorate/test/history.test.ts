import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ApiClient } from "@quorate/client/api-client";
import { findResource } from "@quorate/client/find-resource";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import test from "ava";
import { changesOf, writersOf } from "../src/commands/history/object-changes.ts";
import { historyOf, type ObjectState } from "../src/commands/history/object-history.ts";
import { ApiError, startControlPlane } from "../src/index.ts";

const MAP = { apiVersion: "v1", kind: "ConfigMap" };

test("the states of an object are told from now back to its creation, also once it is deleted", async (t) => {
  await using plane = await startControlPlane();
  const folder = await mkdtemp(join(tmpdir(), "quorate-history-"));
  t.teardown(() => rm(folder, { recursive: true }));
  await plane.writeKubeconfig(join(folder, "kubeconfig"));
  const api = new ApiClient(await readKubeconfig("--kubeconfig", join(folder, "kubeconfig")));
  t.teardown(() => api.close());
  const { client } = plane;
  const { signal } = new AbortController();
  const { root, plural } = await findResource(api, "cm", signal);
  const collection = `${root}/namespaces/default/${plural}`;
  const place = { collection, path: `${collection}/a` };
  const read = async (limit = 100) => {
    const states: ObjectState[] = [];
    const history = historyOf(api, place, limit, signal);
    let next = await history.next();
    for (; !next.done; next = await history.next()) states.push(next.value);
    return { values: states.map(({ object }) => (object.data as { k: string }).k), ...next.value, states };
  };
  for (const k of ["1", "2", "3"]) {
    await client.apply({ ...MAP, metadata: { name: "a" }, data: { k } });
    await client.create({ ...MAP, metadata: { name: `other-${k}` } });
  }
  const whole = await read();
  t.deepEqual([whole.values, whole.isComplete], [["3", "2", "1"], true]);
  const cut = await read(2);
  t.deepEqual([cut.values, cut.isComplete], [["3", "2"], false]);
  await client.delete({ ...MAP, name: "a" });
  for (let i = 0; i < 5; i++) await client.create({ ...MAP, metadata: { name: `later-${i}` } });
  const gone = await read();
  t.deepEqual([gone.values, gone.states[0]!.isLast], [["3", "2", "1"], true]);
  await client.create({ ...MAP, metadata: { name: "brief" } });
  await client.delete({ ...MAP, name: "brief" });
  await client.delete({ ...MAP, name: "later-0" });
  const brief = await historyOf(api, { collection, path: `${collection}/brief` }, 1, signal).next();
  t.like(brief.value, { isLast: true, object: { metadata: { name: "brief" } } });
  const revision = gone.states[1]!.revision;
  const { items } = (await client.request("GET", `${collection}?asOf=${revision}`)) as {
    items: { metadata: { name: string } }[];
  };
  t.deepEqual(
    items.map(({ metadata }) => metadata.name),
    ["a", "kube-root-ca.crt", "other-1"],
  );
  const refuse = (query: string) =>
    t.throwsAsync(client.request("GET", `${place.path}?${query}`), { instanceOf: ApiError });
  t.is((await refuse("asOf=x")).code, 400);
  t.is((await refuse("asOf=5&resourceVersion=5")).code, 400);
  t.is((await refuse(`asOf=${10 ** 9}`)).reason, "Timeout");
});

test("changes are told by field, items of lists by their names", (t) => {
  const metadata = { name: "a", managedFields: [{ manager: "m", operation: "Update", time: "1" }] };
  const container = (name: string, image: string) => ({ name, image });
  const before = {
    metadata,
    spec: { replicas: 1, containers: [container("a", "x"), container("b", "y")], args: ["1"] },
  };
  const after = {
    metadata: {
      ...metadata,
      managedFields: [...metadata.managedFields, { manager: "n", operation: "Apply", time: "2" }],
      labels: { "a.b/c": "d" },
    },
    spec: { containers: [container("b", "z"), container("a", "x")], args: ["1", "2"] },
  };
  t.deepEqual(changesOf(before, after), [
    { path: "metadata.labels", before: undefined, after: { "a.b/c": "d" } },
    { path: "spec.replicas", before: 1, after: undefined },
    { path: "spec.containers[b].image", before: "y", after: "z" },
    { path: "spec.args", before: ["1"], after: ["1", "2"] },
  ]);
  t.deepEqual(
    writersOf(before, after).map(({ manager }) => manager),
    ["n"],
  );
});

test("of two writes within a second, the second is attributed to the owner of the changed field", (t) => {
  const condition = (type: string) => ({ "f:conditions": { [`k:{"type":"${type}"}`]: { "f:status": {} } } });
  const managedFields = [
    { manager: "user", time: "1", fieldsV1: { "f:spec": { "f:replicas": {} } } },
    { manager: "a", time: "1", fieldsV1: { "f:status": { ".": {}, ...condition("A") } } },
    { manager: "b", time: "1", fieldsV1: { "f:status": condition("B") } },
  ];
  const state = (replicas: number, status: string) => ({
    metadata: { managedFields },
    spec: { replicas },
    status: {
      conditions: [
        { type: "A", status: "True" },
        { type: "B", status },
      ],
    },
  });
  const managers = (after: ReturnType<typeof state>) =>
    writersOf(state(1, "False"), after).map(({ manager }) => manager);
  t.deepEqual(managers(state(1, "True")), ["b"]);
  t.deepEqual(managers(state(2, "False")), ["user"]);
});

test("no change of a list is hidden by items with the same name, or by a new order", (t) => {
  const mount = (name: string, subPath: string) => ({ name, subPath });
  const [a, b, other] = [mount("v", "a"), mount("v", "b"), mount("w", "a")];
  const paths = (before: (typeof a)[], after: (typeof a)[]) =>
    changesOf({ list: before }, { list: after }).map(({ path }) => path);
  t.deepEqual(paths([a, b], [mount("v", "c"), b]), ["list"]);
  t.deepEqual(paths([a, b], [b]), ["list"]);
  t.deepEqual(paths([b], [a, b]), ["list"]);
  t.deepEqual(paths([a, other], [other, a]), ["list"]);
});
