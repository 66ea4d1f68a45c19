/** LimitRanger. Each limit names one resource, because kube-apiserver reports several in random order. */
import { cases } from "../../src/cases.ts";
import { CLAIM, container, POD, SIDECAR } from "./objects.ts";

export default cases({}, (c) => {
  const range = (...limits: object[]) => c.given({ apiVersion: "v1", kind: "LimitRange", metadata: { name: "range" }, spec: { limits } });
  const cpu = (value?: string) => value === undefined ? undefined : { cpu: value };
  const uses = (request?: string, limit?: string, name = "c", more = {}) => container(name, cpu(request), cpu(limit), more);
  const pod = c.kind(POD).at("spec");

  range({ type: "Container", default: { cpu: "1", memory: "1Gi" }, defaultRequest: { cpu: "100m" } });
  pod.create("defaults", { initContainers: [uses("200m", undefined, "i")], "containers[+]": uses(undefined, "2", "d") });
  pod.create("nothing to default", { containers: [container("c", {}, { cpu: "1", memory: "1Mi" })] });
  pod.create("request above the default limit", { containers: [uses("2")] });
  pod.create("annotation is replaced", { "/metadata.annotations": { "kubernetes.io/limit-ranger": "x" } });
  pod.create("defaults and pod-level requests", { resources: { requests: { cpu: "2" } } });
  pod.create("defaults and pod-level limits", { resources: { limits: { cpu: "2", memory: "2Gi" } } });
  pod.create("defaults above pod-level limits", { resources: { limits: { cpu: "50m" } } });
  pod.update("resize without a limit", { "containers[0].resources.limits.memory": undefined }, { sub: "resize" });

  range({ type: "Container", min: cpu("100m"), max: cpu("2"), maxLimitRequestRatio: cpu("2") });
  for (const list of ["containers[0]", "initContainers[+]"]) pod.each(list, [uses("100m", "200m", "x"), uses("99m", "100m", "x"), uses("2", "2001m", "x"), uses("1", "2", "x"), uses("300m", "1", "x"), uses("0", "1", "x"), uses("0", "0", "x"), uses("10P", "10P", "x")]);
  pod.create("the same error twice", { containers: [uses("3", "3"), uses("3", "3", "d")] });
  const sized = pod.with({ containers: [uses("1", "1")] });
  for (const size of ["2", "3"]) sized.update(`resize to ${size}`, { containers: [uses(size, size)] }, { sub: "resize" });
  sized.update("updates are not checked", { "containers[0].image": "j" });

  range({ type: "Container", maxLimitRequestRatio: cpu("1100m") });
  pod.each("containers[0]", [uses(), uses("1"), uses("1", "1100m"), uses("3", "3300m"), uses("1", "1101m")]);
  range({ type: "Container", maxLimitRequestRatio: cpu("2007m") });
  pod.each("containers[0]", [uses("1", "2007m"), uses("1", "2008m")]);
  range({ type: "Container", maxLimitRequestRatio: cpu("2011m") });
  pod.each("containers[0]", [uses("1", "2011m")]);

  range({ type: "Pod", min: cpu("1"), max: cpu("3"), maxLimitRequestRatio: cpu("2") });
  pod.each("containers", [[uses()], [uses("1", "2"), uses("1", "2", "d")], [uses("1"), uses("100m", "100m", "d")], [uses("4"), uses("1", "1", "d")], [uses("500m", "1"), uses("500m", "1", "d")], [uses("1", "3")]]);
  const [init, sidecar] = [uses("3", "3", "i"), uses("1", "1", "s", SIDECAR)];
  sized.each("initContainers", [[init], [init, sidecar], [sidecar, init], [sidecar, uses("2", "2", "t", SIDECAR)]]);
  sized.each("resources", [{ requests: cpu("2"), limits: cpu("3") }, { requests: cpu("4"), limits: cpu("4") }]);
  range({ type: "Pod", max: { "hugepages-2Mi": "4Mi" } });
  pod.create("pod-level huge pages do not count", { resources: { limits: { cpu: "1", "hugepages-2Mi": "8Mi" } }, containers: [container("c", {}, { cpu: "1", "hugepages-2Mi": "2Mi" })] });

  const claim = c.kind(CLAIM);
  range({ type: "PersistentVolumeClaim", min: { storage: "1Gi" }, max: { storage: "3Gi" } }, { type: "Pod", max: cpu("1") });
  claim.each("spec.resources.requests.storage", ["1Gi", "3Gi", "1023Mi", "4Gi"]);
  const deleted = c.given({ ...CLAIM, metadata: { name: "deleted" } });
  range({ type: "PersistentVolumeClaim", min: { storage: "3Gi" } });
  deleted.status("claim status is not checked", { "status.phase": "Lost" });
  range({ type: "PersistentVolumeClaim", max: { storage: "1Gi" } });
  deleted.update("claim updates are checked", { "metadata.labels": { a: "b" } });
  deleted.delete("claim with a finalizer");
  deleted.update("a terminating claim is not checked", { "metadata.labels": { a: "b" } });
});
