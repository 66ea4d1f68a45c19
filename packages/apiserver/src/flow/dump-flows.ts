/**
 * kube-apiserver's APF debug dumps: comma-separated values in aligned columns, one table for levels, queues
 * and requests each. Those of several processes are concatenated.
 */
import { formatMicroTime, ZERO_TIME } from "@quorate/object";
import type { FlowView, ShownRequest } from "./flow-view.ts";

/** The minimum column width. */
const WIDTH_MIN = 8;
const MS_PER_SECOND = 1_000;

type Cell = string | number | boolean;

/** Rows as kube-apiserver aligns them; the last column ends where its text does. */
function table(rows: readonly (readonly Cell[])[]): string {
  const texts = rows.map((row) => row.map((cell, i) => (i < row.length - 1 ? `${cell},` : String(cell))));
  const widths = texts[0]!.map((_, column) =>
    Math.max(WIDTH_MIN, ...texts.map((row) => row[column]!.length + 1)),
  );
  const line = (row: readonly string[]) =>
    row.map((text, i) => (i < row.length - 1 ? text.padEnd(widths[i]!) : text)).join("");
  return `${texts.map(line).join("\n")}\n`;
}

/** Work in kube-apiserver's unit: seats times seconds. */
function seatSeconds(seatMs: number): string {
  return `${(Math.max(0, seatMs) / MS_PER_SECOND).toFixed(8)}ss`;
}

/** A line for each priority level. */
export function dumpLevels(views: readonly FlowView[]): string {
  const heading = [
    ...["PriorityLevelName", "ActiveQueues", "IsIdle", "IsQuiescing", "WaitingRequests"],
    ...["ExecutingRequests", "DispatchedRequests", "RejectedRequests", "TimedoutRequests"],
    "CancelledRequests",
  ];
  const names = [...new Set(views.flatMap(({ levels }) => levels.map(({ name }) => name)))].sort();
  const rows = names.map((name) => {
    const levels = views.flatMap((view) => view.levels.filter((level) => level.name === name));
    const sum = (of: (level: (typeof levels)[number]) => number) =>
      levels.reduce((total, level) => total + of(level), 0);
    const [waiting, running] = [sum((level) => level.waiting), sum((level) => level.running)];
    return [
      name,
      sum(({ queues }) => queues.filter((queue) => queue.waiting > 0).length),
      waiting + running === 0,
      levels.some(({ isLeaving }) => isLeaving),
      waiting,
      running,
      ...(["dispatched", "refused", "timedOut", "cancelled"] as const).map((key) =>
        sum((level) => level[key]),
      ),
    ];
  });
  return table([heading, ...rows]);
}

/** Bound: lines for queues that are empty. */
const EMPTY_QUEUES_MAX = 1_024;

/** A line for each queue. */
export function dumpQueues(views: readonly FlowView[]): string {
  const heading = [
    ...["PriorityLevelName", "Index", "PendingRequests", "ExecutingRequests", "SeatsInUse"],
    ...["NextDispatchR", "InitialSeatsSum", "MaxSeatsSum", "TotalWorkSum"],
  ];
  const rows = views.flatMap(({ levels }) =>
    levels.flatMap((level) => {
      const byIndex = new Map(level.queues.map((queue) => [queue.index, queue]));
      const empty = Array.from({ length: Math.min(level.queueCount, EMPTY_QUEUES_MAX) }, (_, index) => index);
      const indices = [...new Set([...empty, ...byIndex.keys()])].sort((a, b) => a - b);
      return indices.map((index) => {
        const queue = byIndex.get(index);
        return [
          level.name,
          index,
          queue?.waiting ?? 0,
          queue?.running ?? 0,
          queue?.seatsInUse ?? 0,
          seatSeconds(queue?.nextR ?? 0),
          queue?.initialSeatsWaiting ?? 0,
          queue?.seatsWaiting ?? 0,
          seatSeconds(queue?.workWaiting ?? 0),
        ];
      });
    }),
  );
  return table([heading, ...rows]);
}

function detailsOf({ user, subject }: ShownRequest): Cell[] {
  const { verb, path, namespace, name, apiVersion, resource, subresource } = subject;
  return [user, verb, path, namespace, name, apiVersion, resource, subresource];
}

/** A line for each request that is queued or executing; `withDetails` adds the user and the request. */
export function dumpRequests(views: readonly FlowView[], withDetails: boolean): string {
  const heading = [
    ...["PriorityLevelName", "FlowSchemaName", "QueueIndex", "RequestIndexInQueue", "FlowDistingsher"],
    ...["ArriveTime", "InitialSeats", "FinalSeats", "AdditionalLatency", "StartTime"],
    ...(withDetails
      ? ["UserName", "Verb", "APIPath", "Namespace", "Name", "APIVersion", "Resource", "SubResource"]
      : []),
  ];
  const rows = views.flatMap(({ requests }) =>
    requests.map((request) => [
      request.level,
      request.schema,
      request.queue,
      request.place,
      request.distinguisher,
      formatMicroTime(request.arrivedAt),
      request.initialSeats,
      request.finalSeats,
      `${request.extraMs / MS_PER_SECOND}s`,
      request.startedAt === undefined ? ZERO_TIME : formatMicroTime(request.startedAt),
      ...(withDetails ? detailsOf(request) : []),
    ]),
  );
  return table([heading, ...rows]);
}
