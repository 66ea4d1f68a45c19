/**
 * Fault injection for tests of clients and operators: decides which request gets which fault. The same seed
 * and the same requests give the same faults. A trace identifies a request by its position among the same
 * client's equal requests, so that a replay does not depend on how clients and objects interleave.
 */
import type { Random } from "@quorate/base";
import {
  checkFaultOrder,
  DEFAULT_MS,
  type FaultKind,
  type FaultOrder,
  isFor,
  type MatchedRequest,
  type RequestName,
} from "./fault-order.ts";
import { checkFaultTrace, type GivenFault, type TracedFault } from "./fault-trace.ts";

/** The fault injection rules (orders) of one control plane; initially none. */
export interface Faults {
  /** Adds a rule; the returned function removes it. Throws BAD_FAULT that names the field. */
  order(order: FaultOrder): () => void;
  /** Removes all rules. */
  clear(): void;
  /** The faults injected since the start or the last `clear`. */
  readonly log: readonly GivenFault[];
  /** All faults injected since the start: plain JSON, for the option `replay`. */
  readonly trace: readonly TracedFault[];
  /** In a replay, the faults whose requests have not arrived. */
  readonly missed: readonly TracedFault[];
}

/** A point in a request's handling at which a fault can be injected. */
export interface Occasion extends MatchedRequest {
  readonly nth: number;
  readonly kinds: readonly FaultKind[];
  /** The number of the event that a watch is about to send, from 1. */
  readonly news?: number;
  /** For how long a watch has been open. */
  readonly ageMs?: number;
}

/** The dependencies of a FaultBook. */
export interface FaultBookOptions {
  readonly random: Random;
  /** The newest revision of the store. */
  readonly revision: () => number;
  /** Faults to replay; rules then have no effect. */
  readonly replay: readonly TracedFault[] | undefined;
  /** Called with the resource of a rule before it is added; throws to reject it. */
  readonly checkResource: (resource: string) => void;
  /** Called for every rule that is added. */
  readonly ordered: (order: FaultOrder) => void;
  /** Called when all rules are removed. */
  readonly cleared: () => void;
}

interface Standing {
  readonly order: FaultOrder;
  readonly revision: number;
  left: number;
}

/** Decides on faults and records them; `ordered-faults.ts` injects them. */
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
    if (order.resource !== undefined) this.#options.checkResource(order.resource);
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
    this.#options.cleared();
  }

  /** Counts a request, and returns its position among those of the same name, from 1. */
  count(request: RequestName): number {
    const key = keyOf(request);
    const nth = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, nth);
    return nth;
  }

  /** The fault to inject at this point, if any; it is recorded. */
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

  #ordered(occasion: Occasion): TracedFault | undefined {
    const { request, nth, kinds, webhook, news, ageMs = 0 } = occasion;
    const { random, revision } = this.#options;
    for (const standing of this.#orders) {
      const { order } = standing;
      const { fault, chance, ms = DEFAULT_MS } = order;
      if (!kinds.includes(fault) || !isFor(order, occasion)) continue;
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
