/** Printer columns of EvictionRequests and Evictions. */
import { ageOf, humanDuration, parseTime } from "@quorate/object";
import type { Eviction, EvictionRequest, ResponderStatus } from "@quorate/schema/api/lifecycle/v1alpha1";
import { ageCell, type CellPrinter, listWithMore, nameOf } from "../generic/columns.ts";
import { FINAL_STATES } from "./validation.ts";

const UNSET = "<unset>";

/** Name, target, target type and status. */
function leadingCells(object: Eviction | EvictionRequest): string[] {
  const { pod } = object.spec.target;
  const { conditions, observedGeneration } = object.status;
  const whenTrue = (type: string) => conditions?.find((one) => one.type === type && one.status === "True");
  const end = whenTrue("TargetEvicted") ?? whenTrue("Failed");
  const progress = observedGeneration ? "Progressing" : "Pending";
  return [
    nameOf(object),
    pod?.name ?? UNSET,
    pod ? "Pod" : UNSET,
    end ? `${end.type} (${end.reason})` : progress,
  ];
}

/** The cells of an EvictionRequest, in the order of its columns. */
export const evictionRequestCells: CellPrinter<EvictionRequest> = (request, nowMs) => [
  ...leadingCells(request),
  request.spec.requester,
  request.spec.intent,
  ageCell(request, nowMs),
];

/** The state of a responder, and when it expects to finish. */
function progressCells(state: string, report: ResponderStatus, nowMs: number): string[] {
  const { startTime, expectedCompletionTime: expected, completionTime } = report;
  const since = (what: string, time: string | undefined) =>
    time ? `${what} (${ageOf(time, nowMs)} ago)` : state;
  if (state !== "Active") return [state === "Completed" ? since(state, completionTime) : state, "-"];
  if (!startTime || !expected) return [since("Started", startTime), "<unknown>"];
  const leftMs = parseTime(expected) - nowMs;
  return [
    since("Started", startTime),
    leftMs > 0 ? `in ${humanDuration(leftMs)}` : `${humanDuration(-leftMs)} ago`,
  ];
}

/** The cells of an Eviction, in the order of its columns. */
export const evictionCells: CellPrinter<Eviction> = (eviction, nowMs) => {
  const { targetResponders = [], responders = [], requesters = [] } = eviction.status;
  const begun = targetResponders.filter(({ state }) => state === "Active" || FINAL_STATES.includes(state));
  const current = begun.findLast(({ state }) => state === "Active") ?? begun.at(-1);
  const report = responders.find(({ name }) => name === current?.name);
  const standing = requesters.filter(({ intent }) => intent !== "Withdrawn").map(({ name }) => name);
  return [
    ...leadingCells(eviction),
    `${current?.name ?? UNSET} (${begun.length}/${targetResponders.length})`,
    ...(current && report ? progressCells(current.state, report, nowMs) : [UNSET, "<unknown>"]),
    listWithMore(standing.sort(), 1, requesters.length > 0 ? "<withdrawn>" : "<none>"),
    ageCell(eviction, nowMs),
    report?.heartbeatTime ? `${ageOf(report.heartbeatTime, nowMs)} ago` : UNSET,
    report?.message?.trim() || UNSET,
  ];
};
