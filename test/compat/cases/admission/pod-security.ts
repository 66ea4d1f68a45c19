/** PodSecurity: the namespace's labels, and each kind that holds a pod. */
import { cases } from "../../src/cases.ts";
import { POD } from "./objects.ts";

const label = (name: string) => `metadata.labels[pod-security.kubernetes.io/${name}]`;

export default cases({}, (c) => {
  const namespace = c.kind({ apiVersion: "v1", kind: "Namespace" });
  namespace.each(label("enforce"), ["baseline", "other"]);
  namespace.each(label("warn-version"), ["latest", "v1.25", "1.25"]);
  const pod = c.kind(POD).at("spec");
  const old = c.given({ ...POD, metadata: { name: "old" }, spec: { ...POD.spec, hostPID: true } });
  const setLabels = (enforce: string | null, warn: string | null) => {
    c.request(`enforce ${enforce}, warn ${warn}`, "PATCH /api/v1/namespaces/{ns}", { metadata: { labels: { "pod-security.kubernetes.io/enforce": enforce, "pod-security.kubernetes.io/warn": warn } } }, { contentType: "application/merge-patch+json", only: ["metadata.labels"] });
    c.pause();
  };
  setLabels("baseline", "restricted");
  pod.create("only warnings");
  pod.create("host namespaces", { hostNetwork: true, hostIPC: true });
  old.update("labels of an existing pod", { "metadata.labels": { a: "b" } });
  old.update("image of an existing pod", { "spec.containers[0].image": "j" });
  old.status("status of an existing pod", { "status.message": "m" });
  pod.update("ephemeral container", { "ephemeralContainers[+]": { name: "e", image: "i", securityContext: { capabilities: { add: ["SYS_ADMIN"] } } } }, { sub: "ephemeralcontainers" });
  const labels = { a: "b" };
  const template = { metadata: { labels }, spec: POD.spec };
  const job = { template: { spec: { ...POD.spec, restartPolicy: "Never" } } };
  const holders = [
    ...["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"].map((kind) => ({ apiVersion: "apps/v1", kind, spec: { selector: { matchLabels: labels }, template } })),
    { apiVersion: "v1", kind: "ReplicationController", spec: { template } }, { apiVersion: "v1", kind: "PodTemplate", template },
    { apiVersion: "batch/v1", kind: "Job", spec: job }, { apiVersion: "batch/v1", kind: "CronJob", spec: { schedule: "@daily", jobTemplate: { spec: job } } },
  ];
  for (const holder of holders) c.kind(holder).create(holder.kind, {}, { only: ["kind"] });
  setLabels("restricted", null);
  pod.create("restricted");
  pod.create("restricted and compliant", { securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } }, "containers[0].securityContext": { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } });
  setLabels(null, null);
});
