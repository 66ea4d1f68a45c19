/** A request's place in flow control, from its admission until its seats are free again. */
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

  /** `executing` is told while it runs. */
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

  /** It has got its seats. */
  begin(): void {
    this.#executing.add(1, this.request.startedAt);
  }

  /**
   * The request is answered, or a watch has sent what there was when it began and takes no seat from now on.
   * Nothing where it does not run.
   */
  end(isWatch = false): void {
    const { request } = this;
    const isRunning = request.state === "running";
    this.#control.leave(this.flow, request, isWatch);
    if (isRunning) this.#executing.add(-1, request.endedAt);
  }

  /** Its client takes its time with the answer: others get its seats, where that is not too many. */
  yieldSeats(): boolean {
    if (!this.#control.yieldSeats(this.flow, this.request)) return false;
    this.#executing.add(-1, this.request.endedAt);
    return true;
  }

  /** What it holds in memory, now that it is known better than from its headers. */
  holds(bytes: number): void {
    this.#control.resize(this.flow, this.request, bytes);
  }

  /** Its client has gone while it waited. */
  withdraw(): void {
    this.#control.withdraw(this.flow, this.request);
  }
}
