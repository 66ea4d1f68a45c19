/** With the beta gates of DRA off, and with hand-written errors in place of those of beta tags. */
import { cases, long, times } from "../../src/cases.ts";
import { cel, claim, DRIVER, GATES_OFF, onNode, opaque, request, result, slice, tolerations, UUID, V1 } from "./objects.ts";

export default cases(GATES_OFF, (c) => {
  const r = c.kind(claim);
  const devices = r.at("spec.devices");
  devices.create("fields of a request", { "requests[0].exactly": { deviceClassName: "a", tolerations, capacity: { requests: { m: "1" } } }, "requests[+]": { name: "b", firstAvailable: [{ name: "s", deviceClassName: "a", tolerations, capacity: {} }] } });
  devices.create("distinct", { constraints: [{ distinctAttribute: "a.io/x" }] });
  devices.create("selector", { "requests[0].exactly.selectors": [cel("device.allowMultipleAllocations")] });
  devices.create("hand-written errors", { requests: [request, request, { name: "a", firstAvailable: [{ name: "s", deviceClassName: "X", allocationMode: "Some" }] }], constraints: [{ requests: ["gpu", "gpu"], matchAttribute: "x" }, { matchAttribute: "/" }], config: [opaque({}, "a_b"), opaque({}, long(64))] });
  devices.create("33 requests", { requests: times(33, () => request) });
  r.update("immutable", { "spec.devices.requests[0].exactly.count": 2 });
  const shared = { ...result, shareID: UUID, consumedCapacity: { m: "1" }, bindingConditions: ["a"], bindingFailureConditions: ["b"], skipNodeOperations: ["*"] };
  r.status("fields of a status", { status: { allocation: { devices: { results: [shared] }, allocationTimestamp: "2020-01-01T00:00:00Z" }, devices: [{ driver: DRIVER, pool: "p", device: "d", shareID: UUID }] } });
  r.status("hand-written errors of a status", { status: { allocation: { devices: { results: [{ ...result, pool: "P" }], config: [{ source: "Other" }, {}] } }, devices: times(2, () => ({ driver: DRIVER, pool: "p", device: "d", networkData: { interfaceName: long(257) } })) } });

  const counters = { m: { value: "1" } };
  const device = { name: "d", attributes: { x: { string: "a", strings: ["a"] } }, taints: [{ key: "k", effect: "None" }], consumesCounters: [{ counterSet: "s", counters }], nodeSelector: onNode, bindsToNode: true, bindingConditions: ["a"], allowMultipleAllocations: true, capacity: { m: { value: "1", requestPolicy: { default: "1" } } } };
  const gated = { "spec.devices": [device], "spec.sharedCounters": [{ name: "s", counters }], "spec.perDeviceNodeSelection": true };
  const s = c.kind(slice);
  s.create("fields of a slice", gated);
  s.update("fields of an updated slice", gated, { from: { "spec.devices[0].capacity": counters } });
  s.update("nothing but dropped fields", { "spec.devices[0].taints": device.taints });
  s.each("spec.devices[0].attributes.x", [{}, { int: 1, bool: true }]);
  c.kind({ apiVersion: V1, kind: "DeviceClass", spec: {} }).each("spec.extendedResourceName", ["gpu", "a.io/gpu"]);
  c.kind({ apiVersion: "resource.k8s.io/v1alpha3", kind: "ResourcePoolStatusRequest", spec: { driver: DRIVER } }).create("partition type", { "spec.defaultPartitionTypeAttribute": "x" });
});
