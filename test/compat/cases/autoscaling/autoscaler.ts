/** HorizontalPodAutoscalers in autoscaling/v2 and v1. */
import { cases } from "../../src/cases.ts";
import { autoscaler, external } from "./objects.ts";

const metric = { name: "m", selector: { matchLabels: { a: "b" } } };
const average = { type: "AverageValue", averageValue: "500m" };
const describedObject = { apiVersion: "v1", kind: "Service", name: "s" };
const SOURCES = {
  Object: { object: { describedObject, metric, target: average } },
  External: { external: external.external },
  Pods: { pods: { metric, target: average } },
  Resource: { resource: { name: "memory", target: average } },
  ContainerResource: { containerResource: { name: "cpu", container: "c", target: { type: "Utilization", averageUtilization: 50 } } },
};
const current = { value: "2", averageValue: "3", averageUtilization: 4 };
const ANNOTATION = "metadata.annotations[autoscaling.alpha.kubernetes.io/";

export default cases({}, (c) => {
  const x = c.kind(autoscaler);
  const spec = x.at("spec");
  x.create("valid");
  x.create("empty spec", { spec: {} });
  spec.each("minReplicas", [-1, 0, 4]);
  spec.each("maxReplicas", [-1, 0]);
  spec.create("scale to zero", { minReplicas: 0, metrics: [external] });
  spec.each("scaleTargetRef", [{ kind: "a/b", name: "..", apiVersion: "a/b/c" }, { kind: "Deployment", name: "a", apiVersion: "v1" }, { kind: "ReplicationController", name: "a" }, { kind: "A", name: "a", apiVersion: "a/" }]);
  spec.update("maxReplicas", { maxReplicas: 9 });
  spec.update("target without a group", { "scaleTargetRef.apiVersion": "v1" });
  spec.update("from zero", { maxReplicas: 9 }, { from: { minReplicas: 0, metrics: [external] } });

  const one = spec.at("metrics[0]");
  const all = Object.assign({}, ...Object.values(SOURCES));
  one.each("", [{}, { type: "Other" }, { type: "Pods", ...SOURCES.Resource }, { type: "Pods", ...SOURCES.Pods, external: {} }, { type: "Other", ...SOURCES.Pods }]);
  for (const [type, source] of Object.entries(SOURCES)) {
    const key = Object.keys(source)[0]!;
    const typed = one.with({ "": { type, ...source } });
    typed.create(`${type} metric`);
    typed.each(key, [undefined, {}]);
    typed.each(`${key}.target`, [{ type: "Value", ...current }, { type: "Other", value: "0", averageValue: "-1", averageUtilization: 0 }]);
    typed.table(`${type} without a status`);
    typed.table(`${type} with a status`, {}, { fromStatus: { "status.currentMetrics": [{ type, [key]: { ...all[key], target: undefined, current } }] } });
  }
  one.create("bad names", { "": { type: "Object", object: { describedObject: { kind: "%", name: ".", apiVersion: "a/b/c" }, metric: { name: "a/b" }, target: average } } });
  one.create("bad container resource", { "": { type: "ContainerResource", containerResource: { name: "gpu", container: "C", target: average } } });
  one.update("bad described version", { "object.describedObject.apiVersion": "a/b/c" }, { from: { "": { type: "Object", ...SOURCES.Object } } });

  spec.each("behavior", [{}, { scaleDown: { tolerance: "0.05", selectPolicy: "Disabled" } }, { scaleUp: { tolerance: "-1", stabilizationWindowSeconds: -1, selectPolicy: "" }, scaleDown: { stabilizationWindowSeconds: 3601, selectPolicy: "Some" } }]);
  spec.each("behavior.scaleUp.policies", [[], null, [{}], [{ type: "Pods", value: 1, periodSeconds: 1801 }]]);
  x.status("negative", { status: { currentReplicas: -1, desiredReplicas: -1, conditions: [{ type: "A", status: "True", observedGeneration: -1 }] } });
  x.status("empty metrics", { "status.currentMetrics": [], "spec.maxReplicas": 9 });
  x.create("round-trip annotations", { [`${ANNOTATION}metrics]`]: "[]", [`${ANNOTATION}scale-up-tolerance]`]: "1" });

  const metrics = Object.entries(SOURCES).map(([type, source]) => ({ type, ...source }));
  const currentMetrics = Object.entries(SOURCES).map(([type, source]) => ({ type, ...Object.fromEntries(Object.entries(source).map(([key, value]) => [key, { ...value, target: undefined, current }])) }));
  const full = spec.with({ metrics, behavior: { scaleUp: { tolerance: "0.1" } } }).live({ fromStatus: { "status.currentMetrics": currentMetrics, "status.conditions": [{ type: "A", status: "True", message: "a < b" }] } });
  const inV1 = "/apis/autoscaling/v1/namespaces/{ns}/horizontalpodautoscalers/subject";
  full.table("five metrics");
  c.request("read as v1", `GET ${inV1}`);
  c.request("table in v1", `GET ${inV1}?includeObject=None`, undefined, { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" });
  c.request("patched as v1", `PATCH ${inV1}`, { spec: { targetCPUUtilizationPercentage: 60 } }, { contentType: "application/merge-patch+json" });
  full.get("after the patch in v1");
  full.remove();

  const old = c.kind({ ...autoscaler, apiVersion: "autoscaling/v1" });
  old.create("valid in v1");
  old.each("spec.targetCPUUtilizationPercentage", [0, 50]);
  old.create("v1 without maxReplicas", { "spec.maxReplicas": undefined });
  old.each(`${ANNOTATION}metrics]`, ["x", "{}", "[{}]", '[{"type":"Pods","pods":{"metricName":"m","targetAverageValue":"1"}}]']);
  old.each(`${ANNOTATION}behavior]`, ["x", "{}", '{"ScaleUp":{"Policies":[{"Type":"Pods","Value":1,"PeriodSeconds":1}]}}', '{"scaleDown":{"selectPolicy":"Min"}}', '{"ScaleUp":{"Policies":1}}']);
  old.status("utilization in v1", { "status.currentCPUUtilizationPercentage": 5 });
});
