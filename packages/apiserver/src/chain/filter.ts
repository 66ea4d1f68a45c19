/**
 * A step of the request chain. Filters run in a fixed order; one that responds ends the chain. They are plain
 * objects created once: a request creates no closures on its way through.
 */
import type { Exchange } from "../exchange.ts";
import type { Stage } from "../timing/stage-times.ts";

/** Shared by all requests: per-request state is stored in the exchange or keyed by it. */
export interface Filter {
  /** The timing stage that begins with this filter; absent: unchanged. */
  readonly stage?: Stage;
  /** Throws a StatusError to reject. Returns nothing if it completes synchronously. */
  apply(exchange: Exchange): void | Promise<void>;
  /** Called once for each exchange that `apply` was called for, when its handler has returned. */
  finish?(exchange: Exchange): void;
}
