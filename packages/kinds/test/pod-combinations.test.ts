import type { JsonObject } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import test from "ava";
import { completePodResources } from "../src/core/pod/pod-level-resources.ts";
import { validateCombinations } from "../src/core/pod/validation/combinations.ts";

function faults(spec: JsonObject): string[] {
  const errorsOf = new FieldErrors();
  validateCombinations(spec, "spec", errorsOf);
  return errorsOf.list.map(({ field }) => field);
}

test("a pod has nothing that its system or its namespaces rule out", (t) => {
  const containers = [{ securityContext: { runAsUser: 0 } }];
  t.deepEqual(faults({ os: { name: "linux" }, containers }), []);
  t.deepEqual(faults({ os: { name: "windows" }, containers }), [
    "spec.containers[0].securityContext.runAsUser",
  ]);
  const securityContext = { sysctls: [{ name: "kernel.sem" }, { name: "net.core.somaxconn" }] };
  t.deepEqual(faults({ hostNetwork: true, hostUsers: false, securityContext }), [
    "spec.securityContext.sysctls[1].name",
    "spec.hostNetwork",
  ]);
});

test("a pod's own resources are completed from its containers, and cover them", (t) => {
  const container = { resources: { requests: { memory: "1Gi" }, limits: { memory: "2Gi" } } };
  const spec: JsonObject = { resources: { limits: { cpu: "3" } }, containers: [container, container] };
  completePodResources(spec);
  t.deepEqual(spec.resources, { limits: { cpu: "3", memory: "4Gi" }, requests: { cpu: "3", memory: "2Gi" } });
  t.deepEqual(faults(spec), []);
  t.deepEqual(faults({ ...spec, resources: { requests: { memory: "1Gi" } } }), [
    "spec.resources.requests[memory]",
  ]);
});
