/**
 * The APF work estimator, by kube-apiserver's rules: lists cost seats by the bytes that they load at a time,
 * writes by the watchers that they notify, watches like lists while they send initial events.
 */
import { ONE_SEAT, type WorkEstimate } from "./fair-queue.ts";

/** The memory that one seat represents. */
const BYTES_PER_SEAT = 100_000;
/** Lists are streamed: at most this much of one is held in memory. */
export const STREAMED_BYTES_MAX = 1_000_000;
const LIST_SEATS_MAX = 100;
const WRITE_SEATS_MAX = 10;
const WATCHERS_PER_SEAT = 10;
/** How long a seat is busy notifying watchers of a change. */
const NOTIFY_MS = 5;

/** The size of a list. */
export interface ListedObjects {
  readonly count: number;
  readonly averageBytes: number;
  /** 0: the request has no limit. */
  readonly limit: number;
}

/** Bytes of the objects that a list sends. */
export function listBytes({ count, averageBytes, limit }: ListedObjects): number {
  return (limit > 0 && limit < count ? limit : count) * averageBytes;
}

/** A list of this many bytes, which holds `heldBytes` in memory; `widest`: the most that its level allows. */
export function estimateList(bytes: number, heldBytes: number, widest: number): WorkEstimate {
  const seats = Math.ceil(Math.min(bytes, STREAMED_BYTES_MAX) / BYTES_PER_SEAT);
  const initialSeats = Math.max(1, Math.min(seats, widest, LIST_SEATS_MAX));
  return { initialSeats, finalSeats: 0, extraMs: 0, bytes: heldBytes };
}

/** A write that notifies this many watchers. */
export function estimateWrite(watchers: number, heldBytes: number, widest: number): WorkEstimate {
  if (watchers < WATCHERS_PER_SEAT) return heldBytes === 0 ? ONE_SEAT : { ...ONE_SEAT, bytes: heldBytes };
  const wanted = Math.ceil(watchers / WATCHERS_PER_SEAT);
  const finalSeats = Math.min(wanted, widest, WRITE_SEATS_MAX);
  return { initialSeats: 1, finalSeats, extraMs: (wanted * NOTIFY_MS) / finalSeats, bytes: heldBytes };
}
