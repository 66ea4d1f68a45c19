import test from "ava";
import { OwnerGraph } from "../src/garbage/owner-graph.ts";

const owner = (uid: string, blockOwnerDeletion = false) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  name: uid,
  uid,
  blockOwnerDeletion,
});

test("dependents are found by each of their owners, and blockers are those that say so", (t) => {
  const graph = new OwnerGraph();
  const base = { resourceKey: "/configmaps", isTerminating: false, isDeletingDependents: false };
  graph.set({ ...base, key: "a", owners: [owner("x"), owner("y", true)] });
  graph.set({ ...base, key: "b", owners: [owner("x", true)] });
  const keys = (found: readonly { key: string }[]) => found.map(({ key }) => key);
  t.deepEqual(keys(graph.dependentsOf("x")), ["a", "b"]);
  t.true(graph.isBlocked("x"));
  t.true(graph.isBlocked("y"));
  graph.set({ ...base, key: "a", owners: [owner("y")] });
  t.deepEqual(keys(graph.dependentsOf("x")), ["b"]);
  t.false(graph.isBlocked("y"));
  graph.remove("b");
  t.deepEqual(graph.dependentsOf("x"), []);
  t.is(graph.size, 1);
});

test("a resource that is no longer served takes its objects along", (t) => {
  const graph = new OwnerGraph();
  graph.set({
    key: "a",
    resourceKey: "one",
    owners: [owner("x")],
    isTerminating: false,
    isDeletingDependents: false,
  });
  graph.set({
    key: "b",
    resourceKey: "two",
    owners: [owner("x")],
    isTerminating: false,
    isDeletingDependents: false,
  });
  graph.removeResource("one");
  t.deepEqual(
    graph.dependentsOf("x").map(({ key }) => key),
    ["b"],
  );
});
