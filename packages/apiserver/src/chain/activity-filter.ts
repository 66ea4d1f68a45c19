/**
 * Who writes and who watches what. Writes are counted only for as long as somebody keeps asking: where nobody
 * looks, a request pays two comparisons.
 */
import type { Clock } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import { isReading } from "../request/request-info.ts";
import { userAgentName } from "../request/user-agent-name.ts";
import type { Filter } from "./filter.ts";

/** What one program of one user does with one resource. */
export interface ClientActivity {
  readonly user: string;
  readonly program: string;
  readonly resource: string;
  /** That went well, since the counting began. */
  writes: number;
  /** That are open. */
  watches: number;
}

/** Counting ends so long after the last look. */
const COUNTS_MS = 10_000;
/** Bound: rows; what has no room is counted in one more. */
const ROWS_MAX = 1_000;
const OTHERS = { user: "(others)", program: "", resource: "" };

/** Behind authorization: it sees what was allowed. */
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

  /** As it is now. */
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
