/** Injects the faults that a FaultBook decides on; each is one that a real cluster can show. */
import type { FaultSource, FaultTarget, RequestFaults } from "@quorate/apiserver";
import { kvError } from "@quorate/mvcc";
import {
  conflict,
  expired,
  type StatusError,
  serverTimeout,
  serviceUnavailable,
  tooManyRequests,
} from "@quorate/object";
import { statusOfKvError } from "@quorate/registry";
import { FAULT_KINDS } from "./fault-order.ts";
import type { TracedFault } from "./fault-trace.ts";
import { FaultBook, type FaultBookOptions, type Occasion } from "./faults.ts";

interface OpenWatch extends Pick<Occasion, "request" | "nth" | "group" | "subresource"> {
  readonly sinceMs: number;
}

const ON_ARRIVAL = FAULT_KINDS.filter((kind) => kind !== "webhook-down");
/** A consistent read is never stale on a real server. */
const NEVER_STALE = ON_ARRIVAL.filter((kind) => kind !== "stale-read");

/** Of one control plane. */
export class OrderedFaults {
  readonly book: FaultBook;
  readonly #revision: () => number;
  /** Those that no fault is about to end. */
  readonly #watches = new Map<FaultTarget, OpenWatch>();
  #electedAtMs = 0;

  constructor(options: Omit<FaultBookOptions, "ordered" | "cleared">) {
    this.#revision = options.revision;
    this.book = new FaultBook({
      ...options,
      ordered: ({ fault }) => {
        if (fault === "dropped-watch") this.#dropOpenWatches();
      },
      cleared: () => {
        this.#electedAtMs = 0;
      },
    });
  }

  /** For the server. */
  readonly source: FaultSource = (target) => {
    const { book } = this;
    const { verb, group, resource, subresource, namespace, name } = target.info;
    const request = { verb, resource, namespace, name, userAgent: target.userAgent };
    const which = { request, group, subresource, nth: book.count(request) };
    if (verb === "watch") {
      this.#watches.set(target, { ...which, sinceMs: performance.now() });
      target.onClose(() => this.#watches.delete(target));
    }
    const needsLeader = target.oldestRevision === undefined;
    const drawn = book.draw({ ...which, kinds: needsLeader ? NEVER_STALE : ON_ARRIVAL });
    let news = 0;
    return {
      delayMs: needsLeader ? Math.max(0, this.#electedAtMs - performance.now()) : 0,
      isWebhookDown: (webhook) => book.draw({ ...which, kinds: ["webhook-down"], webhook }) !== undefined,
      lagMs: () => book.draw({ ...which, kinds: ["stale-read"], news: ++news })?.ms ?? 0,
      ...(drawn && this.#strike(target, drawn)),
    };
  };

  /** A running operator has already opened its watches, and keeps them for minutes. */
  #dropOpenWatches(): void {
    for (const [target, { sinceMs, ...which }] of this.#watches) {
      const ageMs = Math.round(performance.now() - sinceMs);
      const drawn = this.book.draw({ ...which, kinds: ["dropped-watch"], ageMs });
      if (drawn) this.#drop(target, drawn.ms - ageMs);
    }
  }

  #drop(target: FaultTarget, afterMs: number): undefined {
    this.#watches.delete(target);
    target.drop(afterMs);
  }

  #strike(target: FaultTarget, drawn: TracedFault): RequestFaults | undefined {
    const { info, oldestRevision = 0 } = target;
    switch (drawn.fault) {
      case "conflict":
        return { refusal: conflict(info, info.name) };
      case "too-many-requests":
        return { refusal: tooManyRequests("too many requests, please try again later", 1) };
      case "unavailable":
        return { refusal: serviceUnavailable("the server is currently unable to handle the request") };
      case "server-timeout":
        return { refusal: serverTimeout(info, info.verb, 1) };
      case "expired-watch":
        return { refusal: expired("too old resource version") };
      case "lost-answer":
        return { lostAnswer: {} };
      case "dropped-watch":
        return this.#drop(target, drawn.ms);
      case "delay":
        return { delayMs: drawn.ms };
      case "stale-read":
        return { asOf: Math.max(1, oldestRevision, this.#revision() - (drawn.behind ?? 0)) };
      case "leader-change":
        return this.#changeLeader(drawn);
      case "webhook-down":
        return undefined;
    }
  }

  #changeLeader({ userAgent, ms, isCommitted }: TracedFault): RequestFaults {
    this.#electedAtMs = performance.now() + ms;
    for (const watch of this.#watches.keys()) if (watch.userAgent === userAgent) this.#drop(watch, 0);
    const unknown = statusOfKvError(kvError("LEADER_CHANGED")) as StatusError;
    return isCommitted ? { lostAnswer: { instead: unknown } } : { refusal: unknown };
  }
}
