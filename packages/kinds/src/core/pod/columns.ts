/**
 * Printer columns of Pods and PodTemplates. A pod shows how many containers are ready, their state (the
 * innermost reason wins), and how often and how recently they restarted.
 *
 *   init containers still at work  ->  Init:0/2, Init:CrashLoopBackOff, Init:ExitCode:1
 *   else the first container with something to say  ->  CrashLoopBackOff, Completed, OOMKilled, ...
 */
import { ageOf, parseTime, type TableRow } from "@quorate/object";
import type { Masked } from "@quorate/schema";
import type {
  ContainerStateTerminated,
  ContainerStatus,
  Pod,
  PodTemplate,
} from "@quorate/schema/api/core/v1";
import { ageCell, containerCells, formatLabels, hasTrueCondition, nameOf } from "../../generic/columns.ts";
import { isSidecar } from "./containers.ts";

const CONTAINER_STATUS = {
  ready: true,
  restartCount: true,
  state: { waiting: { reason: true }, running: {}, terminated: true },
  lastState: { terminated: { finishedAt: true } },
} as const;

/** All that a pod's row shows: a tenth of its values. */
export const POD_PRINTED_FIELDS = {
  kind: true,
  apiVersion: true,
  metadata: { name: true, creationTimestamp: true, deletionTimestamp: true },
  spec: {
    initContainers: { name: true, restartPolicy: true },
    containers: {},
    nodeName: true,
    readinessGates: true,
  },
  status: {
    phase: true,
    reason: true,
    conditions: { type: true, status: true, reason: true },
    nominatedNodeName: true,
    podIPs: true,
    initContainerStatuses: { ...CONTAINER_STATUS, name: true, started: true },
    containerStatuses: CONTAINER_STATUS,
  },
} as const;

type PrintedPod = Masked<Pod, typeof POD_PRINTED_FIELDS>;

/** What the containers' states add up to. */
interface Summary {
  ready: number;
  restarts: number;
  lastRestart: string;
  reason: string;
}

/** The cells of a Pod, in the order of its columns. */
export function podCells(pod: PrintedPod, nowMs: number, showsFailure = true): unknown[] {
  const { spec, status } = pod;
  const sidecars = new Set(spec.initContainers?.filter(isSidecar).map(({ name }) => name));
  const total = (spec.containers?.length ?? 0) + sidecars.size;
  const summary = summarize(pod, sidecars, showsFailure);
  const recent = summary.restarts > 0 && summary.lastRestart !== "";
  const restarts = recent
    ? `${summary.restarts} (${ageOf(summary.lastRestart, nowMs)} ago)`
    : `${summary.restarts}`;
  return [
    nameOf(pod),
    `${summary.ready}/${total}`,
    deletionReason(pod) ?? summary.reason,
    restarts,
    ageCell(pod, nowMs),
    status.podIPs?.[0]?.ip || "<none>",
    spec.nodeName || "<none>",
    status.nominatedNodeName || "<none>",
    readinessGates(pod),
  ];
}

/** Rows of finished pods carry a condition, by which clients tell them apart. */
export function podRowConditions(pod: PrintedPod): TableRow["conditions"] {
  const reason = pod.status.phase;
  if (reason !== "Succeeded" && reason !== "Failed") return undefined;
  const message = reason === "Succeeded" ? "The pod has completed successfully." : "The pod failed.";
  return [{ type: "Completed", status: "True", reason, message }];
}

function deletionReason(pod: PrintedPod): string | undefined {
  if (!pod.metadata.deletionTimestamp) return undefined;
  if (pod.status.reason === "NodeLost") return "Unknown";
  const phase = pod.status.phase;
  return phase === "Succeeded" || phase === "Failed" ? undefined : "Terminating";
}

function summarize(pod: PrintedPod, sidecars: ReadonlySet<string>, showsFailure: boolean): Summary {
  const { status } = pod;
  const summary: Summary = {
    ready: 0,
    restarts: 0,
    lastRestart: "",
    reason: status.reason || status.phase || "",
  };
  const isGated = status.conditions?.some(
    (item) => item.type === "PodScheduled" && item.reason === "SchedulingGated",
  );
  if (isGated) summary.reason = "SchedulingGated";
  const ofSidecars = { restarts: 0, lastRestart: "" };
  const initializing = readInitContainers(pod, sidecars, summary, ofSidecars);
  if (!initializing || hasTrueCondition(pod, "Initialized")) {
    Object.assign(summary, ofSidecars);
    readContainers(pod, summary, showsFailure);
  }
  return summary;
}

function countRestarts(
  container: Masked<ContainerStatus, typeof CONTAINER_STATUS>,
  into: { restarts: number; lastRestart: string },
): void {
  into.restarts += container.restartCount;
  const finished = container.lastState.terminated?.finishedAt;
  if (!finished) return;
  if (into.lastRestart === "" || parseTime(finished) > parseTime(into.lastRestart))
    into.lastRestart = finished;
}

/** Returns whether an init container still blocks the others; its reason is the pod's. */
function readInitContainers(
  pod: PrintedPod,
  sidecars: ReadonlySet<string>,
  summary: Summary,
  ofSidecars: { restarts: number; lastRestart: string },
): boolean {
  const total = pod.spec.initContainers?.length ?? 0;
  for (const [index, container] of (pod.status.initContainerStatuses ?? []).entries()) {
    const keepsRunning = sidecars.has(container.name);
    countRestarts(container, summary);
    if (keepsRunning) countRestarts(container, ofSidecars);
    const { state } = container;
    const { terminated } = state;
    if (terminated?.exitCode === 0) continue;
    if (keepsRunning && container.started) {
      if (container.ready) summary.ready++;
      continue;
    }
    const waiting = state.waiting?.reason ?? "";
    if (terminated) summary.reason = `Init:${exitReason(terminated)}`;
    else if (waiting !== "" && waiting !== "PodInitializing") summary.reason = `Init:${waiting}`;
    else summary.reason = `Init:${index}/${total}`;
    return true;
  }
  return false;
}

function exitReason({ reason, signal, exitCode }: ContainerStateTerminated): string {
  return reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`);
}

function readContainers(pod: PrintedPod, summary: Summary, showsFailure: boolean): void {
  let running = false;
  let errorReason = "";
  const containers = pod.status.containerStatuses ?? [];
  for (let i = containers.length - 1; i >= 0; i--) {
    const container = containers[i]!;
    countRestarts(container, summary);
    const { state } = container;
    const waiting = state.waiting?.reason ?? "";
    const { terminated } = state;
    if (waiting !== "") summary.reason = waiting;
    else if (terminated) {
      summary.reason = exitReason(terminated);
      if (showsFailure && terminated.exitCode !== 0) errorReason = summary.reason;
    } else if (container.ready && state.running) {
      running = true;
      summary.ready++;
    }
  }
  if (summary.reason !== "Completed") return;
  if (running && hasTrueCondition(pod, "Ready")) summary.reason = "Running";
  else if (errorReason !== "") summary.reason = errorReason;
  else if (running) summary.reason = "NotReady";
}

function readinessGates(pod: PrintedPod): string {
  const gates = pod.spec.readinessGates ?? [];
  if (gates.length === 0) return "<none>";
  const open = gates.filter((gate) => hasTrueCondition(pod, gate.conditionType));
  return `${open.length}/${gates.length}`;
}

/** The cells of a PodTemplate, in the order of its columns. */
export function podTemplateCells(object: PodTemplate): unknown[] {
  const { metadata, spec } = object.template;
  return [nameOf(object), ...containerCells(spec), formatLabels(metadata.labels ?? {})];
}
