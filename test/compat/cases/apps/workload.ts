/** The base objects of the kinds with a pod template, and the cases that they share. */
import type { Subject } from "../../src/cases.ts";

const labels = { app: "a" };

/** A valid pod template. */
export const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };

/** A valid object of apps/v1. */
export const workload = (kind: string) => ({ apiVersion: "apps/v1", kind, spec: { selector: { matchLabels: labels }, template } });

/** A change of a pod template that is valid and gets a warning. */
export const WARNED = { "spec.template.spec.nodeSelector": { "beta.kubernetes.io/os": "linux" } };

/** Amounts of maxSurge, maxUnavailable and minAvailable. */
export const AMOUNTS = [0, 1, -1, "0%", "00%", "100%", "101%", "5", "0", "-5%", "5x", "", "1.5%"];

/** Names, the pod template, generations and warnings. */
export function templateCases(x: Subject): void {
  x.create("valid");
  x.create("as protobuf", {}, { protobuf: true });
  x.create("empty spec", { spec: {} });
  x.create("status is reset", { status: { observedGeneration: 4 }, "metadata.generation": 7 });
  x.each("metadata.name", ["a.b", "A", "a".repeat(64)]);
  x.each("spec.template.metadata.labels", [undefined, { app: "b" }, { app: "a", "a b": "c d" }]);
  x.create("bad annotation", { "spec.template.metadata.annotations": { "a b": "c" } });
  x.each("spec.template.spec.restartPolicy", ["Never", "Sometimes"]);
  x.create("deadline", { "spec.template.spec.activeDeadlineSeconds": 5 });
  x.create("hostname", { "spec.template.spec.hostname": "A", "spec.template.spec.subdomain": "B" });
  x.create("no containers", { "spec.template.spec.containers": [] });
  x.create("negative numbers", { "spec.minReadySeconds": -1 });
  x.create("template warning", WARNED);
  x.update("nothing", {}, { from: WARNED });
  x.update("gets a template warning", WARNED);
  x.update("loses a template warning", { "spec.template.spec.nodeSelector": undefined }, { from: WARNED });
  x.update("other spec field", { "spec.minReadySeconds": 3 }, { from: WARNED });
  x.update("annotation", { "metadata.annotations.a": "b" }, { from: WARNED });
  x.update("invalid template", { "spec.template.spec.containers[0].name": "X", "spec.template.metadata.labels[a b]": "c" });
  x.update("status is kept", { "status.observedGeneration": 4 });
  x.status("spec is kept", { "spec.minReadySeconds": 3, "metadata.labels": { a: "b" }, "metadata.annotations": { c: "d" }, "status.observedGeneration": 1 });
  x.table("plain");
  x.list("fieldSelector=status.replicas=0");
  x.delete("default propagation");
}

/** The immutable label selector of apps/v1. */
export function selectorCases(x: Subject): void {
  const requiring = (key: string, operator: string, values?: string[]) => ({ matchExpressions: [{ key, operator, values }] });
  x.each("spec.selector", [undefined, {}, { matchLabels: { "a b": "c" } }, requiring("app", "In", ["a"]), requiring("app", "In"), requiring("app", "Is"), requiring("app", "NotIn", ["a b"]), requiring("app", "DoesNotExist")]);
  x.create("invalid selector and template", { "spec.selector": requiring("app", "Is"), "spec.template.spec.containers": [], "spec.template.spec.restartPolicy": "Never" });
  x.update("selector changed", { "spec.selector.matchLabels.b": "c", "spec.template.metadata.labels.b": "c" });
  x.update("selector removed", { "spec.selector": undefined });
}

/** Each counter negative, and each above the others. */
export function counterCases(x: Subject, counters: readonly string[]): void {
  x.status("all negative", Object.fromEntries(counters.map((name) => [`status.${name}`, -1])));
  for (const name of counters) x.status("", { [`status.${name}`]: 2 });
  if (!counters.includes("collisionCount")) return;
  for (const count of [undefined, 1, 3]) x.status(`collisionCount from 2 to ${count}`, { "status.collisionCount": count }, { fromStatus: { "status.collisionCount": 2 } });
  x.status("collisionCount from 0 to none", { "status.collisionCount": undefined }, { fromStatus: { "status.collisionCount": 0 } });
}

/** The scale subresource. */
export function scaleCases(x: Subject): void {
  const scale = (spec: object, metadata = {}) => ({ apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "subject", ...metadata }, spec });
  const sub = { sub: "scale" };
  x.create("negative replicas", { "spec.replicas": -1 });
  x.get("plain", sub);
  for (const replicas of [undefined, 3, -1]) x.put(`replicas ${replicas}`, scale({ replicas }), sub);
  x.put("other uid", scale({ replicas: 2 }, { uid: "00000000-0000-0000-0000-000000000001" }), sub);
  x.merge("with a template warning", { spec: { replicas: 3 } }, { ...sub, from: WARNED });
  x.apply("conflict", { apiVersion: "autoscaling/v1", kind: "Scale", "spec.replicas": 4 }, sub);
}
