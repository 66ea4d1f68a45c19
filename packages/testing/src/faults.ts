/**
 * Faults on order, for tests of clients and operators: which request meets which. The same seed and the same
 * requests give the same faults. A trace names each by its place among the like requests of its client, so
 * that it is replayed however clients and objects interleave.
 */
import type { Random } from "@quorate/base";
import {
  checkFaultOrder,
  DEFAULT_MS,
  type FaultKind,
  type FaultOrder,
  isFor,
  type RequestName,
} from "./fault-order.ts";
import { checkFaultTrace, type GivenFault, type TracedFault } from "./fault-trace.ts";

/** The orders of one control plane; none at first. */
export interface Faults {
  /** From now on; the result takes the order back. Throws BAD_FAULT that names the field. */
  order(order: FaultOrder): () => void;
  /** Takes all orders back. */
  clear(): void;
  /** What was given since the start or the last `clear`. */
  readonly log: readonly GivenFault[];
  /** All that was given since the start: plain JSON, for the option `replay`. */
  readonly trace: readonly TracedFault[];
  /** Of a replay, the faults whose requests have not come. */
  readonly missed: readonly TracedFault[];
}

/** A moment in the life of a request at which it may meet a fault. */
export interface Occasion {
  readonly request: RequestName;
  readonly nth: number;
  readonly kinds: readonly FaultKind[];
  /** The webhook that it is about to call. */
  readonly webhook?: string;
  /** Which of its news a watch is about to tell, from 1. */
  readonly news?: number;
  /** For how long a watch has been open. */
  readonly ageMs?: number;
}

/** What a book stands on. */
export interface FaultBookOptions {
  readonly random: Random;
  /** The newest revision of the store. */
  readonly revision: () => number;
  /** These are given, and orders have no effect. */
  readonly replay: readonly TracedFault[] | undefined;
  /** Told of every order that stands. */
  readonly ordered: (order: FaultOrder) => void;
}

interface Standing {
  readonly order: FaultOrder;
  readonly revision: number;
  left: number;
}

/** Decides and keeps the record; `ordered-faults.ts` carries out. */
export class FaultBook implements Faults {
  readonly log: GivenFault[] = [];
  readonly trace: TracedFault[] = [];
  readonly #options: FaultBookOptions;
  readonly #orders = new Set<Standing>();
  readonly #counts = new Map<string, number>();
  readonly #due: Map<string, TracedFault[]> | undefined;

  constructor(options: FaultBookOptions) {
    if (options.replay !== undefined) checkFaultTrace(options.replay);
    this.#options = options;
    this.#due = options.replay && Map.groupBy(options.replay, (one) => `${one.nth} ${keyOf(one)}`);
  }

  get missed(): readonly TracedFault[] {
    return [...(this.#due?.values() ?? [])].flat();
  }

  order(order: FaultOrder): () => void {
    checkFaultOrder(order);
    if (this.#due) return () => {};
    const { revision, ordered } = this.#options;
    const standing = { order, revision: revision(), left: order.times ?? Number.POSITIVE_INFINITY };
    this.#orders.add(standing);
    ordered(order);
    return () => this.#orders.delete(standing);
  }

  clear(): void {
    this.#orders.clear();
    this.log.length = 0;
  }

  /** Notes a request, and gives its place among those of the same name, from 1. */
  count(request: RequestName): number {
    const key = keyOf(request);
    const nth = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, nth);
    return nth;
  }

  /** The fault of an occasion, which counts as given. */
  draw(occasion: Occasion): TracedFault | undefined {
    const drawn = this.#due ? this.#replayed(occasion) : this.#ordered(occasion);
    if (drawn === undefined) return undefined;
    this.trace.push(drawn);
    this.log.push({ fault: drawn.fault, ...occasion.request });
    return drawn;
  }

  #replayed({ request, nth, kinds, webhook, news }: Occasion): TracedFault | undefined {
    const due = this.#due?.get(`${nth} ${keyOf(request)}`) ?? [];
    const at = due.findIndex(
      (one) => kinds.includes(one.fault) && one.webhook === webhook && one.news === news,
    );
    return at < 0 ? undefined : due.splice(at, 1)[0];
  }

  #ordered({ request, nth, kinds, webhook, news, ageMs = 0 }: Occasion): TracedFault | undefined {
    const { random, revision } = this.#options;
    for (const standing of this.#orders) {
      const { order } = standing;
      const { fault, chance, ms = DEFAULT_MS } = order;
      if (!kinds.includes(fault) || !isFor(order, request, webhook)) continue;
      if (chance !== undefined && random.next() >= chance) continue;
      if (--standing.left <= 0) this.#orders.delete(standing);
      return {
        ...{ fault, ...request, nth, ms: ageMs + ms },
        ...(webhook !== undefined && { webhook }),
        ...(news !== undefined && { news }),
        ...(fault === "stale-read" && news === undefined && { behind: revision() - standing.revision }),
        ...(fault === "leader-change" && { isCommitted: random.next() < 0.5 }),
      };
    }
    return undefined;
  }
}

function keyOf({ verb, resource, namespace, name, userAgent }: RequestName): string {
  return [verb, resource, namespace, name, userAgent].join("/");
}
