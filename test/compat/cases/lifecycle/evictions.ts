/** EvictionRequests and Evictions. A responder's times must be near the server's, so they are a new object's. */
import { cases, long, times } from "../../src/cases.ts";
import { condition, UUID } from "../resource/objects.ts";

export default cases({ alpha: true }, (c) => {
  const apiVersion = "lifecycle.k8s.io/v1alpha1";
  const target = { pod: { name: "p", uid: UUID } };
  const r = c.kind({ apiVersion, kind: "EvictionRequest", spec: { target, requester: "a.io/drain", intent: "Eviction" } });
  r.create("request", { "status.observedGeneration": 1 });
  r.create("empty request", { spec: {} });
  r.create("invalid request", { "metadata.name": "A", "spec.target.pod": { name: "P", uid: "x" }, "spec.intent": "Other" });
  r.each("spec.requester", ["drain", "k8s.io/a", "x.Kubernetes.io./a", "notk8s.io/a"]);
  r.update("withdrawn", { "spec.intent": "Withdrawn" });
  r.update("request is immutable", { "spec.requester": "b.io/drain", "spec.target.pod.name": "q" });
  r.status("request status", { status: { observedGeneration: 0, conditions: [{}] } });
  const observed = r.using({ fromStatus: { "status.observedGeneration": 2 } });
  for (const value of [undefined, 1, 3]) observed.status(`observedGeneration ${value}`, { "status.observedGeneration": value });
  r.table("pending");
  observed.table("progressing");

  const e = c.kind({ apiVersion, kind: "Eviction", spec: { target } });
  e.create("eviction");
  e.create("empty eviction", { spec: {}, "metadata.name": "A" });
  e.update("eviction is immutable", { "spec.target.pod.name": "q" });
  e.update("eviction labels", { "metadata.labels.a": "b" });
  const s = e.at("status");
  const [NOW, PAST, FUTURE] = ["{{metadata.creationTimestamp}}", "2020-01-01T00:00:00Z", "2999-01-01T00:00:00Z"];
  const [A, B, BUILT_IN] = ["a.io/a", "b.io/b", "imperative-eviction.k8s.io/evictor"];
  const responder = (name: string, state: string, priority = 2000) => ({ name, state, priority });
  const begun = { targetResponders: [responder(A, "Active"), responder(B, "Inactive"), responder(BUILT_IN, "Inactive", 100)], responders: [{ name: A, startTime: NOW }, { name: B }, { name: BUILT_IN }] };
  s.status("begun", begun);
  s.status("requesters", { requesters: [{}, { name: "a", intent: "Other" }, { name: "a", intent: "Eviction" }] });
  s.status("no reports", { ...begun, responders: undefined });
  s.status("other reports", { ...begun, responders: [{ name: A }, { name: B }, { name: "c.io/c" }] });
  s.status("names twice", { targetResponders: times(2, () => responder(A, "Active")), responders: times(2, () => ({ name: A })) });
  s.status("12 responders", { targetResponders: times(12, (i) => responder(`a.io/r${i}`, "Active")), responders: times(12, (i) => ({ name: `a.io/r${i}` })) });
  const names = ["b.io/a", "x.a.io/a", "a.io/b", "a.io/a", "a-b.io/a", "z.com/a"];
  s.status("order of equal priorities", { targetResponders: names.map((name) => responder(name, "Inactive")), responders: names.map((name) => ({ name })) });
  s.status("priorities", { targetResponders: [{ name: "c.io/c", state: "Other" }, responder(A, "Active", 5), responder(B, "Inactive", -1), responder(BUILT_IN, "Inactive", 100_001)], responders: [A, B, BUILT_IN, "c.io/c"].map((name) => ({ name })) });
  s.status("begun after the end", { ...begun, conditions: [condition("Failed")] });
  s.status("times without a start", { ...begun, responders: [{ name: A, heartbeatTime: NOW, expectedCompletionTime: NOW, completionTime: NOW, message: long(4001) }, { name: B }, { name: BUILT_IN }] });
  s.status("times in the past", { ...begun, responders: [{ name: A, startTime: PAST, heartbeatTime: PAST, expectedCompletionTime: PAST, completionTime: PAST }, { name: B }, { name: BUILT_IN }] });

  const running = s.using({ fromStatus: { status: begun } });
  const all = (time: string) => ({ "responders[0].heartbeatTime": time, "responders[0].expectedCompletionTime": time, "responders[0].completionTime": time });
  for (const time of [NOW, PAST, FUTURE]) running.status(`reports ${time}`, all(time));
  running.status("start changed", { "responders[0].startTime": PAST, "targetResponders[0].priority": 3000 });
  running.status("report of an inactive responder", { "responders[1].message": "m" });
  running.status("responder removed", { "targetResponders[2]": undefined });
  running.status("responder renamed", { "targetResponders[1].name": "c.io/c" });
  running.status("out of turn", { "targetResponders[1].state": "Active" });
  for (const state of ["Inactive", "Interrupted", "Completed"]) running.status(`becomes ${state}`, { "targetResponders[0].state": state });
  running.status("evicted, still active", { conditions: [condition("TargetEvicted")] });
  const canceled = { conditions: [condition("Failed")], "targetResponders[0].state": "Canceled" };
  running.status("canceled", canceled);
  running.table("running");
  const beating = s.using({ fromStatus: { status: begun, "status.responders[0].heartbeatTime": NOW } });
  for (const time of [undefined, PAST]) beating.status(`heartbeat ${time}`, { "responders[0].heartbeatTime": time });
  beating.status("interrupted while alive", { "targetResponders[0].state": "Interrupted" });
  s.using({ fromStatus: { status: begun, "status.responders[0].message": " m ", "status.requesters": [{ name: B, intent: "Eviction" }, { name: A, intent: "Eviction" }] } }).table("two requesters");
  for (const type of ["Failed", "TargetEvicted"]) {
    const ended = s.using({ fromStatus: { "status.conditions": [condition(type)], "status.requesters": [{ name: A, intent: "Withdrawn" }] } });
    ended.status(`${type} removed`, { conditions: undefined });
    ended.status(`${type} with another reason`, { "conditions[0].reason": "Other" });
    ended.table(type);
  }
  const live = s.live();
  live.status("live: begun", begun);
  live.status("live: first completes", { "responders[0].completionTime": NOW });
  live.status("live: completion changed", { "responders[0].completionTime": FUTURE });
  live.status("live: second's turn", { "targetResponders[0].state": "Completed", "targetResponders[1].state": "Active", "responders[1].startTime": NOW });
  live.status("live: first changes", { "targetResponders[0].state": "Canceled" });
  live.status("live: canceled", { conditions: [condition("Failed")], "targetResponders[1].state": "Canceled" });
  live.status("live: third begins", { "targetResponders[2].state": "Active" });
  live.table("live: canceled");
});
