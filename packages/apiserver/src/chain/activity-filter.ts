/**
 * Tracks writes and watches by client, for the live page. Writes are counted only while the counts are being
 * polled; otherwise a request pays two comparisons.
 */
import type { Clock } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import { isReading } from "../request/request-info.ts";
import { userAgentName } from "../request/user-agent-name.ts";
import type { Filter } from "./filter.ts";

/** The activity of one user agent of one user on one resource. */
export interface ClientActivity {
  readonly user: string;
  readonly program: string;
  readonly resource: string;
  /** Successful writes since counting began. */
  writes: number;
  /** Open watches. */
  watches: number;
}

/** Counting stops this long after the last poll. */
const COUNTS_MS = 10_000;
/** Bound: rows; the overflow is counted in one extra row. */
const ROWS_MAX = 1_000;
const OTHERS = { user: "(others)", program: "", resource: "" };

/** Runs after authorization, so it sees only allowed requests. */
export class ActivityFilter implements Filter {
  readonly #clock: Clock;
  readonly #watches = new Set<Exchange>();
  #writes: Map<string, ClientActivity> | undefined;
  #lookedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  apply(exchange: Exchange): void {
    if (exchange.info.verb === "watch") this.#watches.add(exchange);
  }

  finish(exchange: Exchange): void {
    const { info, statusCode } = exchange;
    if (info.verb === "watch") this.#watches.delete(exchange);
    if (this.#writes === undefined || !info.isResource || isReading(info)) return;
    if (this.#clock.now() - this.#lookedMs > COUNTS_MS) this.#writes = undefined;
    else if (statusCode >= 200 && statusCode < 300) rowOf(this.#writes, exchange).writes++;
  }

  /** Returns the current rows. */
  look(): readonly ClientActivity[] {
    this.#lookedMs = this.#clock.now();
    this.#writes ??= new Map();
    const rows = structuredClone(this.#writes);
    for (const watch of this.#watches) rowOf(rows, watch).watches++;
    return [...rows.values()];
  }
}

function rowOf(rows: Map<string, ClientActivity>, { user, headers, info }: Exchange): ClientActivity {
  const resource = info.subresource ? `${info.resource}/${info.subresource}` : info.resource;
  const who = { user: user?.name ?? "", program: userAgentName(headers["user-agent"]), resource };
  const own = `${who.user}\n${who.program}\n${resource}`;
  const key = rows.has(own) || rows.size < ROWS_MAX ? own : "";
  const row = rows.get(key) ?? { ...(key === "" ? OTHERS : who), writes: 0, watches: 0 };
  rows.set(key, row);
  return row;
}
