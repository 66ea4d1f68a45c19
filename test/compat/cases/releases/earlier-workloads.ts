/** Workloads and PodGroups in the alpha versions of 1.35 and 1.36. */
import { cases } from "../../src/cases.ts";

const without = ["disruptionMode", "priority", "f:disruptionMode"];
const gang = { gang: { minCount: 2 } };
const workload = { workloadName: "w", podGroupTemplateName: "a" };
const KINDS = [
  ["v1alpha1", "Workload", [{ podGroups: [{ name: "a", policy: gang }] }, { podGroups: [] }, { podGroups: [{ name: "A", policy: {} }, { name: "A", policy: { gang: {} } }], controllerRef: { name: "a/b" } }]],
  ["v1alpha2", "Workload", [{ podGroupTemplates: [{ name: "a", schedulingPolicy: gang }] }, { podGroupTemplates: [] }, { podGroupTemplates: [{ name: "A", schedulingPolicy: {} }] }]],
  ["v1alpha2", "PodGroup", [{ schedulingPolicy: gang }, { schedulingPolicy: {} }, { schedulingPolicy: gang, podGroupTemplateRef: {} }, { schedulingPolicy: gang, podGroupTemplateRef: { workload: { ...workload, workloadName: "W" } } }]],
] as const;

export default cases({ alpha: true }, (c) => {
  for (const [version, kind, specs] of KINDS) {
    const path = `/apis/scheduling.k8s.io/${version}/namespaces/{ns}/${kind.toLowerCase()}s`;
    const title = `${kind} ${version}`;
    const body = (spec: object) => ({ apiVersion: `scheduling.k8s.io/${version}`, kind, metadata: { name: "x" }, spec });
    for (const spec of specs.slice(1)) c.request(`${title}: ${JSON.stringify(spec)}`, `POST ${path}?dryRun=All`, body(spec), { without });
    c.request(`${title}: create`, `POST ${path}`, body(specs[0]), { without });
    c.request(`${title}: list`, `GET ${path}`, undefined, { without });
    const merge = { without, contentType: "application/merge-patch+json" };
    c.request(`${title}: change`, `PATCH ${path}/x`, { spec: JSON.parse(JSON.stringify(specs[0]).replace("2", "3")) }, merge);
    c.request(`${title}: label`, `PATCH ${path}/x`, { metadata: { labels: { a: "b" }, finalizers: null } }, merge);
    c.request(`${title}: delete`, `DELETE ${path}/x`, undefined, { only: ["status", "details.name"] });
  }
});
