/**
 * Fault injection, for testing clients against rare failures. Runs after authorization, so that faults hit
 * requests that would have succeeded. Installed only if there is a fault source.
 */
import { type Clock, sleepOn } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import { dropResponse } from "../faults/drop-response.ts";
import type { FaultSource } from "../faults/fault-source.ts";
import { RequestQuery } from "../request/request-query.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Consults the fault source for every resource request. */
export class FaultFilter implements Filter {
  readonly stage = STAGE.work;
  readonly #source: FaultSource;
  readonly #clock: Clock;

  constructor(source: FaultSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  apply(exchange: Exchange): void | Promise<void> {
    if (!exchange.info.isResource || exchange.isClosed) return;
    const faults = this.#source({
      info: exchange.info,
      userAgent: exchange.headers["user-agent"] ?? "",
      oldestRevision: oldestRevisionFor(exchange),
      onClose: (closed) => void exchange.sink.on("close", closed),
      drop: (afterMs) => {
        const timer = this.#clock.setTimer(afterMs, () => exchange.abort());
        exchange.sink.on("close", () => timer.cancel());
      },
    });
    if (faults === undefined) return;
    exchange.faults = faults;
    const { refusal, asOf, delayMs, lostAnswer } = faults;
    if (lostAnswer) exchange.responder = dropResponse(exchange.request, lostAnswer.instead);
    if (refusal) throw refusal;
    if (asOf !== undefined) exchange.query = queryAsOf(exchange.query, asOf);
    if (delayMs) return sleepOn(this.#clock, delayMs);
  }
}

function oldestRevisionFor({ info, query }: Exchange): number | undefined {
  const asked = query.text1("resourceVersion");
  if ((info.verb !== "get" && info.verb !== "list") || !/^\d+$/.test(asked)) return undefined;
  const match = query.text1("resourceVersionMatch");
  const isExact = match === "Exact" || (match === "" && asked !== "0" && query.has("limit"));
  return isExact || query.text1("continue") !== "" ? undefined : Number(asked);
}

function queryAsOf(query: RequestQuery, revision: number): RequestQuery {
  const values = new URLSearchParams(query.text);
  if (values.get("resourceVersion") === "0") values.delete("limit");
  values.delete("resourceVersion");
  values.delete("resourceVersionMatch");
  values.set("asOf", String(revision));
  return new RequestQuery(values.toString());
}
