/** The status of a pod as its node tells it, from what is known of its containers. Pure. */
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

/** Running, unless something is missing or all is over. */
export function phaseOf(pod: KubernetesObject, records: readonly ContainerRecord[]): string {
  const policy = stringIn(pod.spec, "restartPolicy") || "Always";
  const of = (kind: ContainerKind) => records.filter((record) => record.kind === kind);
  const failedInit = of("init").some(
    ({ state }) => state.is === "terminated" && state.exitCode !== 0 && policy === "Never",
  );
  if (failedInit) return "Failed";
  const main = of("main");
  const isFresh = ({ state, last }: ContainerRecord) => state.is === "waiting" && last === undefined;
  if (!areInitialized(pod, records) || main.some(isFresh)) return "Pending";
  const ended = main.map(({ state }) => (state.is === "terminated" ? state.exitCode : undefined));
  if (policy === "Always" && pod.metadata.deletionTimestamp === undefined) return "Running";
  if (ended.includes(undefined)) return "Running";
  if (ended.every((code) => code === 0)) return "Succeeded";
  return policy === "OnFailure" && pod.metadata.deletionTimestamp === undefined ? "Running" : "Failed";
}

/** Whether all init containers have done their work, or run beside the others. */
function areInitialized(pod: KubernetesObject, records: readonly ContainerRecord[]): boolean {
  return records.every(
    ({ kind, name, state }) =>
      kind !== "init" ||
      (state.is === "terminated" && state.exitCode === 0) ||
      (state.is === "running" && isSidecar(pod, name)),
  );
}

/** An init container that goes on running. */
export function isSidecar(pod: KubernetesObject, name: string): boolean {
  return objectsIn(pod.spec, "initContainers").some(
    (container) => stringIn(container, "name") === name && stringIn(container, "restartPolicy") === "Always",
  );
}

/** The whole status, for a strategic merge patch: conditions of others stay. */
export function podStatus(
  pod: KubernetesObject,
  records: readonly ContainerRecord[],
  place: PodPlace,
  nowMs: number,
): JsonObject {
  const phase = phaseOf(pod, records);
  const isOver = phase === "Succeeded" || phase === "Failed";
  const unready = records.filter(({ kind, isReady }) => kind === "main" && !isReady).map(({ name }) => name);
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
 * The pod with the times of what its node has `told` last. Safety: a watch lags; with times taken from there,
 * two writes would undo each other for ever.
 */
export function withTold(pod: KubernetesObject, told: JsonObject | undefined): KubernetesObject {
  if (told === undefined) return pod;
  // Of two conditions of a type the first counts; readiness gates are those of others.
  const conditions = [...objectsIn(told, "conditions"), ...objectsIn(pod.status, "conditions")];
  return { ...pod, status: { ...pod.status, startTime: told.startTime, conditions } };
}

function isTrue({ status }: KubernetesObject, type: string): boolean {
  return objectsIn(status, "conditions").some(
    (one) => stringIn(one, "type") === type && stringIn(one, "status") === "True",
  );
}

/** `why` is said where it does not hold; the time stays where nothing changes. */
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
