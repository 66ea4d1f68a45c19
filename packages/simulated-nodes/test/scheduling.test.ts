import type { JsonObject, KubernetesObject } from "@quorate/object";
import test from "ava";
import { fitFilter } from "../src/workloads/node-fit.ts";
import { PlacedPods } from "../src/workloads/placed-pods.ts";
import { affinityFilter } from "../src/workloads/pod-affinity.ts";
import { smallestFit } from "../src/workloads/volume-fit.ts";

function objectOf(name: string, labels: JsonObject, spec: JsonObject, status = {}): KubernetesObject {
  return { metadata: { name, uid: name, namespace: "default", labels }, spec, status } as KubernetesObject;
}

const STATUS = { allocatable: { cpu: "1", pods: "3" }, conditions: [{ type: "Ready", status: "True" }] };
const NODES = ["a1", "a2", "b1"].map((name) => objectOf(name, { host: name, zone: name[0]! }, {}, STATUS));

function affinity(kind: string, app: string, topologyKey: string): JsonObject {
  const term = { labelSelector: { matchLabels: { app } }, topologyKey };
  return { affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
}

function feasible(placed: PlacedPods, app: string, spec: JsonObject): string {
  const pod = objectOf("new", { app }, spec);
  const fitReason = fitFilter(pod);
  const affinityReason = affinityFilter(pod, {
    groups: placed.groups(),
    avoiding: placed.avoiding(),
    findNode: (name) => NODES.find(({ metadata }) => metadata.name === name),
    findNamespace: () => undefined,
  });
  return NODES.filter(
    (node) => !(fitReason(node, placed.usageOf(node.metadata.name!)) ?? affinityReason(node)),
  )
    .map(({ metadata }) => metadata.name)
    .join();
}

test("a pod takes requests and host ports of its node until it ends", (t) => {
  const placed = new PlacedPods();
  const large = { containers: [{ resources: { requests: { cpu: "600m" } } }] };
  const exposed = { containers: [{ ports: [{ hostPort: 80 }] }] };
  placed.set(objectOf("large", {}, { ...large, nodeName: "a1" }));
  placed.set(objectOf("exposed", {}, { ...exposed, nodeName: "a2" }));
  t.deepEqual([feasible(placed, "", large), feasible(placed, "", exposed)], ["a2,b1", "a1,b1"]);
  placed.set(objectOf("large", {}, { ...large, nodeName: "a1" }, { phase: "Succeeded" }));
  placed.delete("exposed");
  t.deepEqual([feasible(placed, "", large), feasible(placed, "", exposed)], ["a1,a2,b1", "a1,a2,b1"]);
});

test("a host port on all addresses conflicts with that port on any", (t) => {
  const placed = new PlacedPods();
  const on = (hostIP?: string, protocol = "TCP") => ({
    containers: [{ ports: [{ hostPort: 80, protocol, ...(hostIP && { hostIP }) }] }],
  });
  placed.set(objectOf("all", {}, { ...on(), nodeName: "a1" }));
  placed.set(objectOf("one", {}, { ...on("10.0.0.1"), nodeName: "a2" }));
  t.deepEqual(
    [on(), on("0.0.0.0"), on("10.0.0.1"), on("10.0.0.2"), on("", "UDP")].map((one) =>
      feasible(placed, "", one),
    ),
    ["b1", "b1", "b1", "a2,b1", "a1,a2,b1"],
  );
});

test("pod-level requests replace those of the containers, and the overhead adds to them", (t) => {
  const placed = new PlacedPods();
  const requesting = (cpu: string) => ({ resources: { requests: { cpu } } });
  placed.set(
    objectOf("pod", {}, { ...requesting("500m"), containers: [requesting("250m")], nodeName: "a1" }),
  );
  placed.set(objectOf("vm", {}, { overhead: { cpu: "750m" }, containers: [{}], nodeName: "a2" }));
  t.deepEqual(
    ["500m", "750m"].map((cpu) => feasible(placed, "", requesting(cpu))),
    ["a1,b1", "b1"],
  );
});

test("pods of one template are one group, which affinity follows through relabelling and deletion", (t) => {
  const placed = new PlacedPods();
  const spec = { ...affinity("podAntiAffinity", "web", "host"), nodeName: "a1" };
  const results = () => [
    feasible(placed, "x", affinity("podAffinity", "db", "zone")),
    feasible(placed, "x", affinity("podAntiAffinity", "db", "zone")),
    feasible(placed, "web", {}),
  ];
  for (const name of ["one", "two"]) placed.set(objectOf(name, { app: "db" }, spec));
  t.is([...placed.groups()].length, 1);
  placed.delete("one");
  t.deepEqual(results(), ["a1,a2", "b1", "a2,b1"]);
  placed.set(objectOf("two", { app: "other" }, spec));
  t.deepEqual(results(), ["", "a1,a2,b1", "a2,b1"]);
  placed.delete("two");
  t.deepEqual(results(), ["", "a1,a2,b1", "a1,a2,b1"]);
  t.is(feasible(placed, "db", affinity("podAffinity", "db", "zone")), "a1,a2,b1");
});

test("a claim gets the smallest volume that fits and that no other claim has chosen", (t) => {
  const volumes = ["8Gi", "1Gi", "4Gi", "2Gi"].map((storage) =>
    objectOf(storage, {}, { capacity: { storage } }),
  );
  const claim = objectOf("claim", {}, { resources: { requests: { storage: "2Gi" } } });
  const names = [[], ["2Gi"], ["2Gi", "4Gi", "8Gi"]].map(
    (taken) => smallestFit(volumes, claim, new Set(taken))?.metadata.name,
  );
  t.deepEqual(names, ["2Gi", "4Gi", undefined]);
});
