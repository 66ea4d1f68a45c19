/** What the growth benchmark runs: suites of cases, each one input that is sent at two sizes. */

/** What one input has cost the server. */
export interface Sample {
  /** The size that was sent; below what was asked for where a limit leaves no room. */
  readonly items: number;
  readonly cpuMs: number;
  /** The most CPU time that the server's event loop spent without a turn; absent: not measured. */
  readonly stallMs?: number;
  /** The longest that another client's request took meanwhile, by the wall clock. */
  readonly waitMs: number;
  /** The status of the response, such as `201` or `OK`. */
  readonly outcome: string;
}

/** One input. */
export interface GrowthCase {
  /** Words from the general to the particular; `--only` matches them, with the suite's name in front. */
  readonly name: string;
  /** Sends the input with `items` entries. Rejects where the server fails or does not respond. */
  measure(items: number): Promise<Sample>;
}

/** Cases that share a server. */
export interface GrowthSuite {
  /** The larger size, unless `--items` gives another. */
  readonly items: number;
  /** The same for `--smoke`. */
  readonly smokeItems: number;
  /** In the order in which they run; `isSmoke` may leave some out. A server starts when a case needs it. */
  cases(isSmoke: boolean): Iterable<GrowthCase>;
  /** Stops what the cases have started. */
  close(): Promise<void>;
}
