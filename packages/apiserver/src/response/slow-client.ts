/**
 * Slow clients: time spent waiting for a client to read is not server work, so the request's APF seats are
 * released, as long as this process has spare capacity.
 */
import type { FlowTicket } from "../flow/flow-ticket.ts";

/** How long a response keeps its seats while its client reads nothing. */
const SEATED_MS = 100;
/** The event loop utilization from which a process counts as saturated. */
const BUSY_PART = 0.8;

/** Resolves when `ready` does; meanwhile the seats of the request may go to others. */
export async function untilReady(ticket: FlowTicket | undefined, ready: Promise<void>): Promise<void> {
  if (ticket?.request.state !== "running") return ready;
  let before = performance.eventLoopUtilization();
  const look = (): void => {
    const now = performance.eventLoopUtilization();
    const isBusy = performance.eventLoopUtilization(now, before).utilization >= BUSY_PART;
    if (!isBusy && ticket.yieldSeats()) return;
    before = now;
    timer = setTimeout(look, SEATED_MS).unref();
  };
  let timer = setTimeout(look, SEATED_MS).unref();
  await ready;
  clearTimeout(timer);
}
