import { type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import test from "ava";
import type { ContainerKind, ContainerRecord, ContainerState } from "../src/pods/container-record.ts";
import { containerScript } from "../src/pods/pod-script.ts";
import { phaseOf, podStatus, withWrittenTimes } from "../src/pods/pod-status.ts";

const WAITING: ContainerState = { is: "waiting", reason: "ContainerCreating" };
const RUNNING: ContainerState = { is: "running", startedMs: 0 };
const ended = (exitCode: number): ContainerState => ({
  is: "terminated",
  exitCode,
  startedMs: 0,
  finishedMs: 1,
});

function pod(restartPolicy: string, more: Partial<KubernetesObject> = {}): KubernetesObject {
  return {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name: "p", uid: "u" },
    spec: { restartPolicy },
    ...more,
  };
}

function record(state: ContainerState, kind: ContainerKind = "main", isReady = false): ContainerRecord {
  return { name: kind, kind, image: "i", state, last: undefined, restarts: 0, isReady };
}

test("the phase follows from containers and restart policy", (t) => {
  const phase = (policy: string, ...states: ContainerState[]) =>
    phaseOf(
      pod(policy),
      states.map((one) => record(one)),
    );
  t.is(phase("Always", WAITING, RUNNING), "Pending");
  t.is(phase("Always", RUNNING, ended(1)), "Running");
  t.is(phase("Always", ended(0)), "Running");
  t.is(phase("Never", ended(0), ended(0)), "Succeeded");
  t.is(phase("Never", ended(0), ended(2)), "Failed");
  t.is(phase("OnFailure", ended(2)), "Running");
  t.is(phaseOf(pod("Never"), [record(ended(1), "init"), record(WAITING)]), "Failed");
  t.is(phaseOf(pod("Always"), [record(RUNNING, "init"), record(WAITING)]), "Pending");
});

test("a pod is ready when its containers and its gates are", (t) => {
  const ready = (of: KubernetesObject, isReady: boolean) => {
    const status = podStatus(of, [record(RUNNING, "main", isReady)], { hostIp: "h", podIp: "p" }, 0);
    const conditions = objectsIn(status, "conditions");
    return ["ContainersReady", "Ready"].map((type) =>
      stringIn(
        conditions.find((one) => stringIn(one, "type") === type),
        "status",
      ),
    );
  };
  t.deepEqual(ready(pod("Always"), false), ["False", "False"]);
  t.deepEqual(ready(pod("Always"), true), ["True", "True"]);
  const gated = pod("Always", { spec: { readinessGates: [{ conditionType: "x" }] } });
  t.deepEqual(ready(gated, true), ["True", "False"]);
  t.deepEqual(ready({ ...gated, status: { conditions: [{ type: "x", status: "True" }] } }, true), [
    "True",
    "True",
  ]);
});

test("annotations say how containers behave, one of them alone too", (t) => {
  const annotations = {
    "node.quorate/run-for": "1m",
    "node.quorate/exit-code": "nonsense",
    "node.quorate/exit-code.web": "7",
    "node.quorate/ready-after": "never",
  };
  const scripted = pod("Always", { metadata: { name: "p", annotations } });
  const { runForMs, exitCode, readyAfterMs } = containerScript(scripted, "web");
  t.deepEqual(
    { runForMs, exitCode, readyAfterMs },
    { runForMs: 60_000, exitCode: 7, readyAfterMs: undefined },
  );
  t.is(containerScript(scripted, "other").exitCode, 0);
  t.is(containerScript(pod("Always"), "web").runForMs, undefined);
  t.is(containerScript(pod("Never"), "web").runForMs, 1_000);
});

test("times stay as they were told, however old the pod is that a watch shows", (t) => {
  const unwritten = { kind: "Pod", apiVersion: "v1", metadata: {}, spec: {} };
  const place = { hostIp: "127.0.0.1", podIp: "10.0.0.2" };
  const told = podStatus(unwritten, [], place, 0);
  t.deepEqual(podStatus(withWrittenTimes(unwritten, told), [], place, 5_000), told);
});

test("init containers end; sidecars run on, count towards readiness and never fail the pod", (t) => {
  const initContainers = [{ name: "migrate" }, { name: "init", restartPolicy: "Always" }];
  for (const restartPolicy of ["Always", "Never"]) {
    const one = pod(restartPolicy, { spec: { restartPolicy, initContainers } });
    t.is(containerScript(one, "migrate").runForMs, 1000);
    t.is(containerScript(one, "init").runForMs, undefined);
    const records = [record(ended(137), "init"), record(RUNNING, "main", true)];
    const status = podStatus(one, records, { hostIp: "10.0.0.1", podIp: "10.0.0.2" }, 0);
    t.is(status["phase"], "Running");
    t.like(objectsIn(status, "conditions")[3], { type: "Ready", status: "False" });
  }
});
