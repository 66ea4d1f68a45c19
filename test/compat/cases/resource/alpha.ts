/** The fields behind alpha gates, ResourcePoolStatusRequests, and the older versions. */
import { cases, long, times } from "../../src/cases.ts";
import { allocated, claim, condition, DRIVER, selectorCases, slice, versionCases } from "./objects.ts";

export default cases({ alpha: true }, (c) => {
  selectorCases(c);
  const r = c.kind(claim).with({ "spec.devices.constraints": [{ matchAttribute: "a.io/x" }] });
  const derived = (expression: string, name = "a.io/x") => ({ name, expression });
  const exactly = r.at("spec.devices.requests[0].exactly");
  const costly = "device.attributes.all(a, device.attributes.all(b, device.attributes.all(c, a.contains(b))))";
  const tooCostly = `device.attributes.all(d, ${costly})`;
  exactly.each("derivedAttributes", [...["1", "1.5", "[1]", "[[1]]", 'semver("1.0.0")', 'quantity("1")', 'device.attributes["a.io"].y', "1 +", tooCostly].map((text) => [derived(text)]), [{}, derived("1"), derived("1"), derived("1", "y"), derived("1", "a.io/y")], times(33, () => derived("1"))]);
  r.create("total cost", { "spec.devices.requests": times(2, (i) => ({ name: `r${i}`, exactly: { deviceClassName: "a", derivedAttributes: [derived(costly)] } })) });
  const subrequests = [{ name: "r", firstAvailable: ["s", "t"].map((name) => ({ name, deviceClassName: "a", derivedAttributes: [derived("1")] })) }];
  for (const name of ["r", "r/s"]) r.create(`constraint on ${name}`, { "spec.devices": { requests: subrequests, constraints: [{ requests: [name], distinctAttribute: "a.io/x" }, {}] } });
  const skipped = [["*"], ["NodePrepareResources"], ["NodePrepareResources", "NodeUnprepareResources"], ["NodePrepareResources", "*", "*", "Other"]];
  for (const names of skipped) r.status(`skips ${names}`, { ...allocated, "status.allocation.devices.results[0].skipNodeOperations": names });

  const s = c.kind(slice);
  s.each("spec.skipNodeOperations", skipped);
  const d = s.at("spec.devices[0]");
  d.each("attributes.x", [{ ints: [1] }, { bools: [true], ints: [1] }, { strings: ["a", long(65)] }, { versions: ["1.0.0", "1"] }, { ints: times(49, (i) => i) }]);
  s.create("65 devices with lists", { "spec.devices": times(65, (i) => ({ name: `d${i}`, attributes: { x: { ints: [1] } } })) });
  d.create("unknown node resource", { "nodeAllocatableResources.gpu": { overhead: { perPod: "1" } }, "nodeAllocatableResources[hugepages-2Mi]": { overhead: { perPod: "1" } } });
  d.with({ "capacity.m.value": "1" }).each("nodeAllocatableResources.cpu", [{}, { mapping: {} }, { mapping: { capacityKey: "m", capacityMultiplier: "2" }, overhead: {} }, { mapping: { capacityKey: "" } }, { mapping: { capacityKey: "n", capacityMultiplier: "0", deviceMultiplier: "-1" } }, { mapping: { capacityMultiplier: "1", deviceMultiplier: "1" } }, { overhead: {} }, { overhead: { perPod: "-1", perContainer: "-1" } }]);
  const consumes = (more = {}) => [{ counterSet: "s", counters: { m: { value: "1" } }, ...more }];
  d.each("consumesCounters", [["a", "b"], ["A", "A"], ["a", "b", "c"]].map((compatibilityGroups) => consumes({ compatibilityGroups })));
  s.create("partition type without counters", { "spec.partitionTypeAttribute": "a.io/x" });
  const partitions = [{ x: { string: "a" } }, { [`${DRIVER}/x`]: { string: "a" } }, { x: { int: 1 } }, undefined].map((attributes, i) => ({ name: `d${i}`, attributes, consumesCounters: consumes() }));
  s.with({ "spec.devices": [...partitions, { name: "whole" }] }).each("spec.partitionTypeAttribute", [`${DRIVER}/x`, "a.io/x", "x"]);
  const range = (fallback: string, min: string, max?: string, step?: string) => ({ default: fallback, validRange: { min, max, step } });
  d.with({ allowMultipleAllocations: true, "capacity.m.value": "10" }).each("capacity.m.requestPolicy", [{ default: "1500m", validValues: ["1500m", "1600m", "1600m", "2", "2"] }, range("1500m", "500m", "2", "500m"), range("1200m", "500m", "2100m", "500m"), range("1500u", "1u", "10E", "1"), range("1", "1", "10E", "1")]);

  const p = c.kind({ apiVersion: "resource.k8s.io/v1alpha3", kind: "ResourcePoolStatusRequest", spec: { driver: DRIVER } });
  p.create("pool request", { status: { poolCount: 1 } });
  p.each("spec", [{}, { driver: "a_b", poolName: "a//B", limit: 0, defaultPartitionTypeAttribute: "x" }, { driver: DRIVER, limit: 1001 }]);
  p.update("pool request is immutable", { "spec.limit": 5 });
  p.update("pool request labels", { "metadata.labels.a": "b" });
  const pool = { driver: DRIVER, poolName: "p", generation: 1, totalDevices: 4, availableDevices: 1, allocatedDevices: 2, unavailableDevices: 1 };
  const complete = { poolCount: 3, pools: [pool, { ...pool, validationError: "x" }], conditions: [{ ...condition("Complete") }] };
  p.status("no status", {});
  p.status("complete", { status: complete });
  p.status("invalid pools", { status: { conditions: [condition("a b")], pools: [{}, { ...pool, generation: -1, resourceSliceCount: 0, totalDevices: -1, nodeName: "N", validationError: long(257), partitionSummary: [{}, {}], shareableSummary: { capacity: [{}] } }] } });
  p.status("status is written once", { "status.poolCount": 4 }, { fromStatus: { status: complete } });
  p.table("pending");
  p.using({ fromStatus: { status: complete } }).table("complete");
  p.using({ fromStatus: { status: { poolCount: 0, conditions: [condition("Failed")] } } }).table("failed");

  for (const version of ["v1", "v1beta2", "v1beta1"]) versionCases(c, version);
  for (const version of ["v1beta2", "v1alpha3"]) {
    const rule = c.kind({ apiVersion: `resource.k8s.io/${version}`, kind: "DeviceTaintRule", metadata: { name: version }, spec: { taint: { key: "k", effect: "None" } } });
    rule.create(`${version} rule`, { "spec.taint.effect": "Later" });
    rule.update(`${version} rule without a resourceVersion`, { "metadata.resourceVersion": undefined });
  }
});
