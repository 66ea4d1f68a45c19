/** The subresources of pods. */
import { cases, times } from "../../src/cases.ts";
import { container, POD } from "./base.ts";

const PODS = "/api/v1/namespaces/{ns}/pods";
const ready = (status: string) => ({ phase: "Running", conditions: [{ type: "Ready", status }] });

export default cases({}, (c) => {
  const given = (name: string, spec = {}, status?: object, metadata = {}) => c.given({ ...POD, metadata: { name, ...metadata }, spec: { ...POD.spec, ...spec }, status });
  const binding = (name: string, target: object, metadata = {}) => ({ apiVersion: "v1", kind: "Binding", metadata: { name, ...metadata }, target });
  const eviction = (name: string, deleteOptions?: object) => ({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name }, deleteOptions });

  const free = given("free", { initContainers: [container("init")], containers: [container("a"), container("b")] }, { nominatedNodeName: "other" });
  for (const query of ["", "container=none", "container=init", "container=a&tailLines=-1&limitBytes=0&sinceSeconds=0", "container=a&sinceSeconds=1&sinceTime=2020-01-01T00:00:00Z", "container=a&stream=Stdout", "container=a&tailLines=x"]) c.request(`log?${query}`, `GET ${PODS}/free/log?${query}`);
  for (const path of ["exec?command=a", "exec?container=a&command=a", "attach?container=none", "portforward?ports=80"]) c.request(path, `POST ${PODS}/free/${path}`);
  for (const target of [{}, { kind: "Pod", name: "A" }, { name: "A" }]) free.post(`a binding to ${JSON.stringify(target)}`, "binding", binding("free", target));
  free.post("a binding of another name", "binding", binding("other", { name: "n" }));
  free.post("a binding of another UID", "binding", binding("free", { name: "n" }, { uid: "00000000-1" }));
  free.post("a binding of another version", "binding", binding("free", { name: "n" }, { resourceVersion: "1" }));
  free.post("a binding", "binding", binding("free", { kind: "Node", name: "n" }, { labels: { a: "b" }, annotations: { c: "d", "pod.beta.kubernetes.io/init-containers": "[]" } }));
  free.get("the bound pod");
  free.post("a second binding", "binding", binding("free", { name: "m" }));
  given("gated", { schedulingGates: [{ name: "a" }] }).post("a binding of a gated pod", "binding", binding("gated", { name: "n" }));
  c.request("a binding of no pod", `POST ${PODS}/none/binding`, binding("none", { name: "n" }));
  const legacy = given("legacy");
  c.request("the bindings resource", "POST /api/v1/namespaces/{ns}/bindings", binding("legacy", { name: "n" }));
  legacy.get("the pod that the bindings resource bound");

  const pod = c.kind(POD);
  pod.delete("a pod without a node goes at once", { gracePeriodSeconds: 10 });
  for (const gracePeriodSeconds of [undefined, 0, 5, -1]) pod.with({ "spec.nodeName": "n" }).delete(`a grace period of ${gracePeriodSeconds}`, { gracePeriodSeconds });
  given("done", { nodeName: "n" }, { phase: "Succeeded" }).delete("a finished pod goes at once", {});

  const pending = given("pending", { nodeName: "n" });
  pending.post("an eviction of another name", "eviction", eviction("other"));
  pending.post("an eviction that ignores read errors", "eviction", eviction("pending", { ignoreStoreReadErrorWithClusterBreakingPotential: true }));
  pending.post("an eviction of another UID", "eviction", eviction("pending", { preconditions: { uid: "00000000-1" } }));
  pending.post("an eviction of another version", "eviction", eviction("pending", { preconditions: { resourceVersion: "1" } }));
  pending.post("a dry eviction", "eviction", eviction("pending", { dryRun: ["All"] }));
  pending.post("an eviction", "eviction", eviction("pending", { gracePeriodSeconds: 100 }));
  pending.get("the evicted pod");
  pending.post("an eviction of a terminating pod", "eviction", { ...eviction("pending", { gracePeriodSeconds: 50 }), apiVersion: "policy/v1beta1" });
  pending.post("a binding of a terminating pod", "binding", binding("pending", { name: "m" }));
  c.request("an eviction of no pod", `POST ${PODS}/none/eviction`, eviction("none"));
  c.request("the log of no pod", `GET ${PODS}/none/log`);
  given("unguarded", { nodeName: "n" }, ready("True")).post("an eviction without a budget", "eviction", eviction("unguarded", { dryRun: ["All"] }), { query: "dryRun=All" });
  const budgets: Record<string, [status: object, isReady: string, spec?: object]> = {
    unobserved: [{}, "True"],
    allowing: [{ observedGeneration: 1, disruptionsAllowed: 1 }, "True"],
    exhausted: [{ observedGeneration: 1, desiredHealthy: 2, currentHealthy: 1 }, "True"],
    healthy: [{ observedGeneration: 1, desiredHealthy: 1, currentHealthy: 2 }, "True"],
    unready: [{ observedGeneration: 1, desiredHealthy: 1, currentHealthy: 1 }, "False"],
    lenient: [{ observedGeneration: 1 }, "False", { unhealthyPodEvictionPolicy: "AlwaysAllow" }],
    explained: [{ observedGeneration: 1, desiredHealthy: 1, currentHealthy: 2, conditions: [{ type: "DisruptionAllowed", status: "False", reason: "Other", message: "m", lastTransitionTime: "2020-01-01T00:00:00Z" }] }, "True"],
    crowded: [{ observedGeneration: 1, disruptionsAllowed: 1, disruptedPods: Object.fromEntries(times(2001, (n) => [`p${n}`, "2020-01-01T00:00:00Z"])) }, "True"],
    failing: [{ observedGeneration: 1, conditions: [{ type: "DisruptionAllowed", status: "False", reason: "SyncFailed", message: "m", lastTransitionTime: "2020-01-01T00:00:00Z" }] }, "True"],
  };
  const budget = (name: string, app: string, status: object, spec = {}) => c.given({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name }, spec: { minAvailable: 1, selector: { matchLabels: { app } }, ...spec }, status });
  for (const [name, [status, isReady, spec]] of Object.entries(budgets)) {
    const stored = budget(name, name, status, spec);
    given(name, { nodeName: "n" }, ready(isReady), { labels: { app: name } }).post(`an eviction under a budget: ${name}`, "eviction", eviction(name));
    stored.get(`the budget: ${name}`, { only: ["status"], quiet: name === "crowded" });
  }
  budget("second", "healthy", {});
  c.request("an eviction under two budgets", `POST ${PODS}/healthy/eviction`, eviction("healthy"));
});
