/** ResourceSlices, DeviceClasses and DeviceTaintRules, with the default gates. */
import { cases, long, times } from "../../src/cases.ts";
import { attributeNames, cel, condition, DRIVER, driverNames, onNode, opaque, poolNames, selectorCases, slice, V1 } from "./objects.ts";

export default cases({}, (c) => {
  const s = c.kind(slice);
  const spec = s.at("spec");
  s.create("valid");
  s.create("empty", { spec: {} });
  spec.each("driver", driverNames);
  spec.each("pool.name", poolNames);
  spec.create("pool", { "pool.generation": -1, "pool.resourceSliceCount": 0 });
  spec.each("nodeName", ["", "A"]);
  spec.create("all ways to choose nodes", { nodeSelector: onNode, allNodes: true, perDeviceNodeSelection: true });
  spec.create("false choices", { allNodes: false, perDeviceNodeSelection: false });
  spec.with({ nodeName: undefined }).each("nodeSelector", [onNode, {}, { nodeSelectorTerms: [{}, {}] }]);
  spec.update("immutable", { driver: "a.io", "pool.name": "q", nodeName: undefined, allNodes: true });
  spec.update("generation", { "pool.generation": 2 });
  spec.update("upper-case driver", { "pool.generation": 2, driver: "A.io" }, { from: { "spec.driver": "A.io" } });
  spec.with({ nodeName: undefined, allNodes: true }).list("fieldSelector=spec.nodeName=,spec.pool.name=p");
  spec.create("129 devices", { devices: times(129, (i) => ({ name: `d${i}` })) });
  const taint = { key: "k", effect: "None" };
  const counters = { m: { value: "1" } };
  for (const more of [{ taints: [taint] }, { consumesCounters: [{ counterSet: "s", counters }] }]) spec.create(`65 devices with ${Object.keys(more)}`, { devices: times(65, (i) => ({ name: `d${i}`, ...more })) });
  spec.create("device names", { devices: [{ name: "a" }, { name: "a" }, {}, { name: "a.b" }] });
  spec.create("nodes by device", { nodeName: undefined, perDeviceNodeSelection: true, devices: [{ nodeName: "n" }, {}, { nodeName: "" }, { nodeName: "A", allNodes: true }, { allNodes: false }, { nodeSelector: {} }].map((one, i) => ({ name: `d${i}`, ...one })) });
  const many = (length: number, value: object) => Object.fromEntries(times(length, (i) => [`a${i}`, value]));
  spec.create("counters and devices", { sharedCounters: [{ name: "s", counters }] });
  spec.with({ devices: undefined }).each("sharedCounters", [[{ name: "s", counters }], [{ name: "s", counters }, { name: "s", counters: { A: { value: "1" } } }, {}, { name: "S", counters: many(33, { value: "1" }) }], times(9, () => ({}))]);
  spec.create("fields of disabled gates", { partitionTypeAttribute: "x", skipNodeOperations: ["x"], "devices[0].nodeAllocatableResources": { x: {} } });

  const d = s.at("spec.devices[0]");
  d.create("node of a device", { allNodes: true });
  d.create("attributes", { attributes: { a: { int: 1 }, b: { bool: false }, c: { string: "" }, d: { version: "1.2.3-rc.1+b" } }, capacity: { m: { value: "1024Mi" } }, taints: [taint] });
  for (const name of attributeNames) d.create(`attribute ${name}`, { attributes: { [name]: { int: 1 } }, capacity: { [name]: { value: "1" } } });
  d.create("overlong attribute name", { attributes: { [long(200)]: { string: long(65) } } });
  d.each("attributes.x", [{}, { int: 1, bool: true }, { string: long(65) }, { version: "1.2" }, { version: "01.2.3" }, { version: `1.2.3-${long(60)}` }, { ints: [1] }]);
  d.create("33 attributes and capacities", { attributes: many(17, { int: 1 }), capacity: many(16, { value: "1" }) });
  d.each("taints", [[{}, { key: "a b", value: "c d", effect: "Later" }], times(17, () => taint)]);
  d.update("taints kept", { "attributes.x": { int: 1 } }, { from: { "spec.devices[0].taints": [taint] } });
  d.each("consumesCounters", [[{ counterSet: "s", counters }, { counterSet: "s", counters: { A: { value: "1" } } }], [{}, { counterSet: "S", counters: many(33, { value: "1" }) }], times(3, () => ({}))]);
  d.create("binding conditions", { bindsToNode: true, bindingConditions: ["a", "a"], bindingFailureConditions: ["a"] });
  d.create("policy of an exclusive device", { "capacity.m": { value: "10", requestPolicy: {} } });
  const range = (fallback: string, min?: string, max?: string, step?: string) => ({ default: fallback, validRange: { min, max, step } });
  d.with({ allowMultipleAllocations: true, "capacity.m.value": "10" }).each("capacity.m.requestPolicy", [
    undefined, {}, { validValues: ["1"], validRange: {} }, { validValues: ["1"] }, { validRange: {} },
    { default: "1", validValues: ["1", "2"] }, { default: "3", validValues: ["2", "1", "1", "11"] }, { default: "1", validValues: times(11, (i) => `${i}`) }, { default: "1500m", validValues: ["1500m", "1600m", "1600m"] },
    range("1"), range("2", "2", "8", "2"), range("1", "11", "12"), range("5", "4", "3"), range("2", "2", "8", "0"), range("3", "2", "9", "2"), range("2", "2", undefined, "9"), range("-1", "-1", undefined, "1"), range("1", "1", "10E", "1"), range("1500m", "500m", "2", "500m"),
  ]);
  d.update("capacity kept", { allowMultipleAllocations: undefined }, { from: { "spec.devices[0].allowMultipleAllocations": true, "spec.devices[0].capacity.m": { value: "10", requestPolicy: { default: "1" } } } });
  s.table("slice");
  for (const field of ["spec.nodeName=n", "spec.nodeName=", `spec.driver=${DRIVER}`, "spec.pool.name=q", "metadata.namespace=", "spec.x=y"]) s.list(`fieldSelector=${field}`);
  s.delete("slice");

  const k = c.kind({ apiVersion: V1, kind: "DeviceClass", spec: { selectors: [cel("true")], config: [opaque({ a: 1 })] } });
  k.create("class");
  k.each("metadata.name", ["A", long(254)]);
  k.create("generateName", { "metadata.generateName": "A_" });
  k.create("class lists", { "spec.selectors": [{}], "spec.config": [{}, opaque(1, "")] });
  k.create("long class lists", { "spec.selectors": times(33, () => ({})), "spec.config": times(33, () => ({})) });
  k.each("spec.extendedResourceName", ["a.io/gpu", "", "gpu", "kubernetes.io/gpu", "requests.a.io/gpu", "a.io/a b"]);
  k.update("class generation", { "metadata.resourceVersion": undefined, "spec.extendedResourceName": "a.io/gpu" });
  k.update("class selector", { "spec.selectors[+]": cel("1"), "spec.config[+]": opaque({ a: long(10 * 1024) }) });
  k.table("class");
  selectorCases(c);

  const r = c.kind({ apiVersion: V1, kind: "DeviceTaintRule", spec: { taint: { ...taint, timeAdded: "2020-01-01T00:00:00Z" } } });
  r.create("rule", { "spec.taint.timeAdded": undefined, "status.conditions": [condition("A")] });
  r.create("empty rule", { spec: {} });
  r.each("spec.deviceSelector", [{}, { driver: DRIVER, pool: "p", device: "d" }, { driver: "", pool: "", device: "" }, { driver: "a_b", pool: "P", device: "D" }]);
  r.update("effect resets the time", { "spec.taint.effect": "NoExecute" });
  r.update("effect and time", { "spec.taint.effect": "NoExecute", "spec.taint.timeAdded": "2021-01-01T00:00:00Z" });
  r.update("unknown effect", { "spec.taint.effect": "Later" });
  r.update("without a resourceVersion", { "metadata.resourceVersion": undefined });
  r.status("rule status", { "status.conditions": [condition("A")], "spec.taint.key": "other" });
  r.status("9 conditions", { "status.conditions": times(9, () => condition("A")) });
  r.table("rule", { "spec.taint.timeAdded": undefined });
});
