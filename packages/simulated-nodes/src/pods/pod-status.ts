/** Computes a pod's status from the state of its containers. Pure. */
import { formatTime, type JsonObject, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import { type ContainerKind, type ContainerRecord, containerStatusJson } from "./container-record.ts";

/** Where a pod runs. */
export interface PodPlace {
  readonly hostIp: string;
  readonly podIp: string;
}

const LISTS: readonly (readonly [ContainerKind, string])[] = [
  ["init", "initContainerStatuses"],
  ["main", "containerStatuses"],
  ["ephemeral", "ephemeralContainerStatuses"],
];

/** The pod phase: Running, unless a container has not started or all have terminated. */
export function phaseOf(pod: KubernetesObject, records: readonly ContainerRecord[]): string {
  const policy = stringIn(pod.spec, "restartPolicy") || "Always";
  const of = (kind: ContainerKind) => records.filter((record) => record.kind === kind);
  const failedInit = of("init").some(
    ({ name, state }) =>
      state.is === "terminated" && state.exitCode !== 0 && policy === "Never" && !isSidecar(pod, name),
  );
  if (failedInit) return "Failed";
  const main = of("main");
  const ended = main.map(({ state }) => (state.is === "terminated" ? state.exitCode : undefined));
  const outcome = ended.every((code) => code === 0) ? "Succeeded" : "Failed";
  if (pod.metadata.deletionTimestamp !== undefined && !ended.includes(undefined)) return outcome;
  if (!areInitialized(pod, records) || main.some(isFresh)) return "Pending";
  if (policy === "Always" || ended.includes(undefined)) return "Running";
  return policy === "OnFailure" && outcome === "Failed" ? "Running" : outcome;
}

/** Whether a pod in this phase never runs again. */
export function isTerminal(phase: string): boolean {
  return phase === "Succeeded" || phase === "Failed";
}

/** Whether the container has never started. */
function isFresh({ state, last }: ContainerRecord): boolean {
  return state.is === "waiting" && last === undefined;
}

/** Whether all init containers have succeeded and all sidecars have started; a later exit changes nothing. */
function areInitialized(pod: KubernetesObject, records: readonly ContainerRecord[]): boolean {
  return records.every(
    (record) =>
      record.kind !== "init" ||
      (record.state.is === "terminated" && record.state.exitCode === 0) ||
      (isSidecar(pod, record.name) && !isFresh(record)),
  );
}

/** A sidecar is an init container that keeps running. */
export function isSidecar(pod: KubernetesObject, name: string): boolean {
  return objectsIn(pod.spec, "initContainers").some(
    (container) => stringIn(container, "name") === name && stringIn(container, "restartPolicy") === "Always",
  );
}

/** The whole status, for a strategic merge patch: other writers' conditions are preserved. */
export function podStatus(
  pod: KubernetesObject,
  records: readonly ContainerRecord[],
  place: PodPlace,
  nowMs: number,
): JsonObject {
  const phase = phaseOf(pod, records);
  const isOver = isTerminal(phase);
  const unready = records
    .filter(({ kind, name, isReady }) => (kind === "main" || isSidecar(pod, name)) && !isReady)
    .map(({ name }) => name);
  const why = isOver
    ? { reason: phase === "Succeeded" ? "PodCompleted" : "PodFailed" }
    : { reason: "ContainersNotReady", message: `containers with unready status: [${unready.join(" ")}]` };
  const areReady = !isOver && phase === "Running" && unready.length === 0;
  const gates = objectsIn(pod.spec, "readinessGates").map((gate) => stringIn(gate, "conditionType"));
  const open = gates.filter((type) => !isTrue(pod, type));
  const gated = {
    reason: "ReadinessGatesNotReady",
    message: `the status of pod readiness gate "${open[0]}" is not "True"`,
  };
  const conditions = [
    condition(pod, "PodReadyToStartContainers", !isOver, {}, nowMs),
    condition(
      pod,
      "Initialized",
      isOver || areInitialized(pod, records),
      { reason: "ContainersNotInitialized" },
      nowMs,
    ),
    condition(pod, "ContainersReady", areReady, why, nowMs),
    condition(pod, "Ready", areReady && open.length === 0, areReady ? gated : why, nowMs),
    condition(pod, "PodScheduled", true, {}, nowMs),
  ];
  const lists = LISTS.flatMap(([kind, key]) => {
    const statuses = records
      .filter((record) => record.kind === kind)
      .map((record) => containerStatusJson(record, pod.metadata.uid ?? ""));
    return statuses.length === 0 ? [] : [[key, statuses] as const];
  });
  const isOnHost = pod.spec?.["hostNetwork"] === true;
  const podIp = isOnHost ? place.hostIp : place.podIp;
  return {
    phase,
    conditions,
    hostIP: place.hostIp,
    hostIPs: [{ ip: place.hostIp }],
    podIP: podIp,
    podIPs: [{ ip: podIp }],
    startTime: stringIn(pod.status, "startTime") || formatTime(nowMs),
    ...Object.fromEntries(lists),
  };
}

/**
 * The pod with the timestamps of the status that its node wrote last. Safety: a watch lags; with timestamps
 * from the watch, two writes would undo each other for ever.
 */
export function withWrittenTimes(
  pod: KubernetesObject,
  lastWritten: JsonObject | undefined,
): KubernetesObject {
  if (lastWritten === undefined) return pod;
  // The first condition of a type wins; readiness gate conditions come from other writers.
  const conditions = [...objectsIn(lastWritten, "conditions"), ...objectsIn(pod.status, "conditions")];
  return { ...pod, status: { ...pod.status, startTime: lastWritten.startTime, conditions } };
}

function isTrue({ status }: KubernetesObject, type: string): boolean {
  return objectsIn(status, "conditions").some(
    (one) => stringIn(one, "type") === type && stringIn(one, "status") === "True",
  );
}

/** `why` is reported if the condition is false; the transition time stays if nothing changes. */
function condition(
  { status }: KubernetesObject,
  type: string,
  holds: boolean,
  why: JsonObject,
  nowMs: number,
): JsonObject {
  const before = objectsIn(status, "conditions").find((one) => stringIn(one, "type") === type);
  const text = holds ? "True" : "False";
  const isSame = stringIn(before, "status") === text;
  return {
    type,
    status: text,
    lastProbeTime: null,
    lastTransitionTime: isSame ? stringIn(before, "lastTransitionTime") : formatTime(nowMs),
    reason: null,
    message: null,
    ...(!holds && why),
  };
}
