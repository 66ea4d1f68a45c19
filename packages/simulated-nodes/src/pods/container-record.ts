/** A node's state of one container, and its ContainerStatus. */
import { formatTime, type JsonObject, numberIn, objectIn, stringIn } from "@quorate/object";

/** The state of a container; times in milliseconds since the epoch. */
export type ContainerState =
  | { readonly is: "waiting"; readonly reason: string; readonly message?: string }
  | { readonly is: "running"; readonly startedMs: number }
  | {
      readonly is: "terminated";
      readonly exitCode: number;
      readonly startedMs: number;
      readonly finishedMs: number;
    };

/** Which list of the pod's spec it is in. */
export type ContainerKind = "init" | "main" | "ephemeral";

/** One container; its pod runner updates it in place. */
export interface ContainerRecord {
  readonly name: string;
  readonly kind: ContainerKind;
  readonly image: string;
  state: ContainerState;
  last: ContainerState | undefined;
  restarts: number;
  isReady: boolean;
}

function stateJson(state: ContainerState | undefined, id: string): JsonObject {
  if (state === undefined) return {};
  if (state.is === "waiting") {
    const { reason, message } = state;
    return { waiting: { reason, ...(message !== undefined && { message }) } };
  }
  const startedAt = formatTime(state.startedMs);
  if (state.is === "running") return { running: { startedAt } };
  const { exitCode, finishedMs } = state;
  const reason = exitCode === 0 ? "Completed" : "Error";
  return { terminated: { exitCode, reason, startedAt, finishedAt: formatTime(finishedMs), containerID: id } };
}

/** An item of `status.containerStatuses` and the similar lists. */
export function containerStatusJson(record: ContainerRecord, podUid: string): JsonObject {
  const { name, image, state, last, restarts, isReady, kind } = record;
  const wasThere = state.is !== "waiting" || last !== undefined;
  const id = `quorate://${podUid}/${name}/${restarts}`;
  const before = `quorate://${podUid}/${name}/${Math.max(restarts - 1, 0)}`;
  return {
    name,
    image,
    imageID: wasThere ? `quorate://${image}` : "",
    ...(wasThere && { containerID: id }),
    restartCount: restarts,
    ready: isReady,
    ...(kind !== "ephemeral" && { started: state.is === "running" }),
    state: stateJson(state, id),
    lastState: stateJson(last, before),
  };
}

/**
 * For a pod that has shut down. Compat: a container that waits for its restart keeps its last exit; any other
 * that has not exited counts as killed.
 */
export function markTerminated(record: ContainerRecord, nowMs: number): void {
  const { state, last } = record;
  if (state.is === "terminated") return;
  record.isReady = false;
  if (state.is === "waiting" && last?.is === "terminated") {
    record.state = last;
    record.last = undefined;
    return;
  }
  const startedMs = state.is === "running" ? state.startedMs : nowMs;
  record.state = { is: "terminated", exitCode: 137, startedMs, finishedMs: nowMs };
}

/** Restores a container's state from the status that an earlier run of this node wrote. */
export function readContainerStatus(record: ContainerRecord, status: JsonObject): void {
  const ms = (of: JsonObject, key: string): number => Date.parse(stringIn(of, key)) || Date.now();
  record.restarts = numberIn(status, "restartCount");
  record.isReady = status["ready"] === true;
  const read = (state: JsonObject): ContainerState | undefined => {
    const { running, terminated } = state;
    if (running) return { is: "running", startedMs: ms(objectIn(state, "running"), "startedAt") };
    if (!terminated) return undefined;
    const ended = objectIn(state, "terminated");
    return {
      is: "terminated",
      exitCode: numberIn(ended, "exitCode"),
      startedMs: ms(ended, "startedAt"),
      finishedMs: ms(ended, "finishedAt"),
    };
  };
  record.state = read(objectIn(status, "state")) ?? record.state;
  record.last = read(objectIn(status, "lastState"));
}
