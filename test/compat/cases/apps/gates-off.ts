/** Workloads, Jobs, autoscalers and admission objects with their beta feature gates off. */
import { cases } from "../../src/cases.ts";
import { POLICIES, webhookConfiguration } from "../admissionregistration/objects.ts";
import { autoscaler, external } from "../autoscaling/objects.ts";
import { job } from "../batch/objects.ts";
import { workload } from "./workload.ts";

const GATES = ["MaxUnavailableStatefulSet", "DeploymentReplicaSetTerminatingReplicas", "MutablePodResourcesForSuspendedJobs", "MutableSchedulingDirectivesForSuspendedJobs", "HPAScaleToZero", "HPAGeneration", "ManifestBasedAdmissionControlConfig", "ExcludeAdmissionWebhookVirtualResources"];

export default cases({ flags: [`--feature-gates=${GATES.map((gate) => `${gate}=false`).join(",")}`] }, (c) => {
  const set = c.kind(workload("StatefulSet"));
  set.create("no default maxUnavailable");
  set.create("maxUnavailable dropped", { "spec.updateStrategy.rollingUpdate.maxUnavailable": 0 });
  set.update("maxUnavailable dropped", { "spec.updateStrategy.rollingUpdate.maxUnavailable": 2 });
  set.update("maxUnavailable dropped without a rolling update", { "spec.replicas": 2 }, { from: { "spec.updateStrategy.type": "OnDelete" } });
  for (const kind of ["Deployment", "ReplicaSet"]) c.kind(workload(kind)).status(`terminatingReplicas of a ${kind}`, { "status.terminatingReplicas": -1 });

  const suspended = c.kind(job).with({ "spec.suspend": true }).at("spec.template.spec");
  const started = { fromStatus: { "status.startTime": "2020-01-01T00:00:00Z", "status.conditions": [{ type: "Suspended", status: "True" }] } };
  suspended.update("nodes of a Job that never started", { nodeSelector: { a: "b" } });
  suspended.update("nodes of a Job that has started", { nodeSelector: { a: "b" } }, started);
  suspended.update("resources", { "containers[0].resources.requests.cpu": "1" });

  const hpa = c.kind(autoscaler);
  hpa.create("no generation");
  hpa.update("no generation", { "spec.maxReplicas": 9 });
  hpa.create("scale to zero", { "spec.minReplicas": 0, "spec.metrics": [external] });

  for (const base of [webhookConfiguration("Mutating"), webhookConfiguration("Validating"), ...POLICIES]) {
    const x = c.kind(base).using({ without: ["status", "managedFields"] }).with({ "metadata.name": "a.static.k8s.io" });
    x.create(`reserved name of a ${base.kind}`);
    x.merge(`reserved name of a ${base.kind}`, { metadata: { labels: { a: "b" } } });
  }
  c.kind(webhookConfiguration("Mutating")).create("excluded resource", { "webhooks[0].rules[0].apiGroups": ["authentication.k8s.io"], "webhooks[0].rules[0].resources": ["tokenreviews"] });
});
