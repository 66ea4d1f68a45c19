/** A request's APF ticket, from its classification until its seats are released. */
import type { OutgoingHttpHeaders } from "node:http";
import type { FlowClass, FlowControl, SeatRequest } from "@quorate/flow";
import type { KindUse } from "../metrics/read-write-use.ts";
import { FLOW_HEADER } from "./flow-header.ts";

/** Made once for each request that is not long-running, and for watches. */
export class FlowTicket {
  readonly flow: FlowClass;
  readonly request: SeatRequest;
  /** Why it had to wait; "" if it did not. */
  explanation = "";
  readonly #control: FlowControl;
  readonly #executing: KindUse;

  /** `executing` is notified while the request runs. */
  constructor(control: FlowControl, flow: FlowClass, request: SeatRequest, executing: KindUse) {
    this.#control = control;
    this.flow = flow;
    this.request = request;
    this.#executing = executing;
  }

  /** Adds the APF headers of the response. */
  addHeadersTo(headers: OutgoingHttpHeaders): void {
    headers["x-kubernetes-pf-flowschema-uid"] = this.flow.schema.uid;
    headers["x-kubernetes-pf-prioritylevel-uid"] = this.flow.level.configuration.uid;
    if (this.explanation !== "") headers[FLOW_HEADER] = this.explanation;
  }

  /** The request has acquired its seats. */
  begin(): void {
    this.#executing.add(1, this.request.startedAt);
  }

  /**
   * Releases the seats: the response is sent, or a watch has sent its initial events. Does nothing unless it
   * is executing.
   */
  end(isWatch = false): void {
    const { request } = this;
    const isRunning = request.state === "running";
    this.#control.leave(this.flow, request, isWatch);
    if (isRunning) this.#executing.add(-1, request.endedAt);
  }

  /**
   * Releases the seats early because the client reads slowly, unless too many have been released that way.
   */
  yieldSeats(): boolean {
    if (!this.#control.yieldSeats(this.flow, this.request)) return false;
    this.#executing.add(-1, this.request.endedAt);
    return true;
  }

  /** Updates its memory use, now that that is known better than from its headers. */
  holds(bytes: number): void {
    this.#control.resize(this.flow, this.request, bytes);
  }

  /** Its client disconnected while it was queued. */
  withdraw(): void {
    this.#control.withdraw(this.flow, this.request);
  }
}
