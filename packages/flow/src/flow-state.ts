/** A snapshot of the APF state as plain data: for debug dumps, the live page, and other processes. */

import type { SeatRequest } from "./fair-queue.ts";
import type { FlowControl } from "./flow-control.ts";
import type { Level } from "./level.ts";

/** A request that waits or runs. Times are monotonic milliseconds of its process. */
export interface RequestState<Subject = unknown> {
  readonly schema: string;
  readonly distinguisher: string;
  readonly user: string;
  /** -1: it was never queued. */
  readonly queue: number;
  /** Its index in the queue; -1: it is executing. */
  readonly place: number;
  readonly arrivedAt: number;
  /** Undefined while it waits. */
  readonly startedAt: number | undefined;
  readonly initialSeats: number;
  readonly finalSeats: number;
  readonly extraMs: number;
  readonly subject: Subject;
}

/** A queue; those that are not listed are empty. */
export interface QueueState {
  readonly index: number;
  readonly waiting: number;
  readonly running: number;
  readonly seatsInUse: number;
  readonly initialSeatsWaiting: number;
  readonly seatsWaiting: number;
  /** In seat-milliseconds, like `nextR`. */
  readonly workWaiting: number;
  readonly nextR: number;
}

/** One user's usage of a level; work covers the last ten to twenty seconds. */
export interface ClientState {
  readonly name: string;
  readonly waiting: number;
  readonly running: number;
  readonly seatsInUse: number;
  readonly seatMs: number;
  readonly refused: number;
}

/** A priority level. */
export interface LevelState {
  readonly name: string;
  readonly isExempt: boolean;
  readonly isLeaving: boolean;
  readonly queueCount: number;
  readonly seats: {
    readonly nominal: number;
    readonly lower: number;
    readonly upper: number;
    /** Its current limit. */
    readonly limit: number;
    readonly inUse: number;
    readonly waiting: number;
  };
  readonly bytesInUse: number;
  readonly waiting: number;
  readonly running: number;
  readonly dispatched: number;
  readonly refused: number;
  readonly timedOut: number;
  readonly cancelled: number;
  readonly queues: readonly QueueState[];
  readonly clients: readonly ClientState[];
}

/** The state of one process. */
export interface FlowState {
  readonly seats: number;
  readonly bytesInUse: number;
  /** Absent: no bound. */
  readonly bytesMax?: number;
  readonly levels: readonly LevelState[];
}

/** Compat: seats are whole numbers for those who parse them, also where requests share one. */
function levelState(control: FlowControl, level: Level): LevelState {
  const { queues, bounds, name } = level;
  const usages = [...control.usages].filter((usage) => usage.level === name);
  const refusedBy = (reason: "time-out" | "cancelled") =>
    usages.reduce((sum, { refused }) => sum + (refused.get(reason) ?? 0), 0);
  return {
    name,
    isExempt: level.configuration.isExempt,
    isLeaving: level.isLeaving,
    queueCount: level.configuration.queuing?.queues ?? 0,
    seats: {
      ...bounds,
      limit: queues.limits.limit,
      inUse: Math.ceil(queues.seatsInUse),
      waiting: Math.ceil(queues.seatsWaiting),
    },
    bytesInUse: queues.bytesInUse,
    waiting: queues.waiting,
    running: queues.running.length,
    dispatched: usages.reduce((sum, { dispatched }) => sum + dispatched, 0),
    refused: usages.reduce((sum, { refused }) => sum + [...refused.values()].reduce((a, b) => a + b, 0), 0),
    timedOut: refusedBy("time-out"),
    cancelled: refusedBy("cancelled"),
    queues: [...queues.queues.values()]
      .filter((queue) => !queue.isIdle || queue.seatsInUse > 0)
      .map((queue) => ({
        index: queue.index,
        waiting: queue.waiting.length,
        running: queue.running,
        seatsInUse: Math.ceil(queue.seatsInUse),
        initialSeatsWaiting: Math.ceil(queue.initialSeatsWaiting),
        seatsWaiting: Math.ceil(queue.seatsWaiting),
        workWaiting: queue.workWaiting,
        nextR: queue.nextR,
      })),
    clients: [...level.clients.values()].map((client) => ({
      name: client.name,
      waiting: client.waiting,
      running: client.running,
      seatsInUse: Math.ceil(client.seatsInUse),
      seatMs: client.work + client.workBefore,
      refused: client.refused + client.refusedBefore,
    })),
  };
}

/** Levels in the order of their names. */
export function stateOf(control: FlowControl): FlowState {
  const { seats, budget } = control;
  const levels = [...control.levels.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  return {
    seats,
    bytesInUse: budget.used,
    ...(budget.bytesMax === Number.POSITIVE_INFINITY ? {} : { bytesMax: budget.bytesMax }),
    levels: levels.map((level) => levelState(control, level)),
  };
}

/** All requests of a level: the waiting ones queue by queue, then the executing ones. */
export function* requestsOf(level: Level): Generator<RequestState> {
  for (const { waiting } of level.queues.lines) {
    let place = 0;
    for (const request of waiting) yield requestState(request, place++);
  }
  for (const request of level.queues.running) yield requestState(request, -1);
}

function requestState(request: SeatRequest, place: number): RequestState {
  const { usage, client, queue, distinguisher, arrivedAt, initialSeats, finalSeats, extraMs } = request;
  return {
    schema: usage.schema,
    distinguisher,
    user: client.name,
    queue: queue?.index ?? -1,
    place,
    arrivedAt,
    startedAt: place < 0 ? request.startedAt : undefined,
    initialSeats: Math.ceil(initialSeats),
    finalSeats,
    extraMs,
    subject: request.subject,
  };
}
