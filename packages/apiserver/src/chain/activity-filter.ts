/**
 * Tracks writes and watches by client, for the live page. Writes are counted only while the counts are being
 * polled; otherwise a request pays two comparisons. Watches are counted as they begin and end, since a poll
 * can't visit the 90,000 of a large cluster.
 */
import { nodeOf } from "@quorate/auth";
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
/** From so many rows on, further nodes count as one user, which leaves room for all other clients. */
const NODE_ROWS_MAX = 500;
const OTHER_NODES = "(other nodes)";

type Client = Pick<ClientActivity, "user" | "program" | "resource">;
type Rows = Map<string, ClientActivity>;

/** Runs after authorization, so it sees only allowed requests. */
export class ActivityFilter implements Filter {
  readonly #clock: Clock;
  readonly #rowOfWatch = new Map<Exchange, ClientActivity>();
  readonly #watches: Rows = new Map();
  #writes: Rows | undefined;
  #lookedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  apply(exchange: Exchange): void {
    if (exchange.info.verb !== "watch") return;
    const row = rowOf(this.#watches, exchange);
    row.watches++;
    this.#rowOfWatch.set(exchange, row);
  }

  finish(exchange: Exchange): void {
    const { info, statusCode } = exchange;
    if (info.verb === "watch") this.#endWatch(exchange);
    if (this.#writes === undefined || !info.isResource || isReading(info)) return;
    if (this.#clock.now() - this.#lookedMs > COUNTS_MS) this.#writes = undefined;
    else if (statusCode >= 200 && statusCode < 300) rowOf(this.#writes, exchange).writes++;
  }

  /** Returns the current rows. */
  look(): readonly ClientActivity[] {
    this.#lookedMs = this.#clock.now();
    this.#writes ??= new Map();
    const rows = structuredClone(this.#writes);
    for (const [key, row] of this.#watches) rows.set(key, { ...row, writes: rows.get(key)?.writes ?? 0 });
    return [...rows.values()];
  }

  #endWatch(exchange: Exchange): void {
    const row = this.#rowOfWatch.get(exchange)!;
    this.#rowOfWatch.delete(exchange);
    if (--row.watches === 0) this.#watches.delete(keyOf(row));
  }
}

function keyOf({ user, program, resource }: Client): string {
  return `${user}\n${program}\n${resource}`;
}

function rowOf(rows: Rows, { user, headers, info }: Exchange): ClientActivity {
  const resource = info.subresource ? `${info.resource}/${info.subresource}` : info.resource;
  const own = { user: user?.name ?? "", program: userAgentName(headers["user-agent"]), resource };
  const isNode = user !== undefined && nodeOf(user) !== undefined;
  const row = isNode
    ? (findRow(rows, own, NODE_ROWS_MAX) ?? findRow(rows, { ...own, user: OTHER_NODES }, ROWS_MAX))
    : findRow(rows, own, ROWS_MAX);
  return row ?? findRow(rows, OTHERS, Number.POSITIVE_INFINITY)!;
}

/** Adds the row if it is missing, unless there are `rowsMax` already. */
function findRow(rows: Rows, client: Client, rowsMax: number): ClientActivity | undefined {
  const key = keyOf(client);
  let row = rows.get(key);
  if (row === undefined && rows.size < rowsMax) {
    row = { ...client, writes: 0, watches: 0 };
    rows.set(key, row);
  }
  return row;
}
