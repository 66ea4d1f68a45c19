/** The suites of the growth benchmark by name, in the order in which they run. */

import { kindsSuite, largestSuite, requestsSuite } from "./api/api-suites.ts";
import type { GrowthSuite } from "./growth-case.ts";
import { storeSuite } from "./store/store-suite.ts";

/** Making a suite starts nothing. */
export const SUITES: Readonly<Record<string, () => GrowthSuite>> = {
  kinds: kindsSuite,
  requests: requestsSuite,
  largest: largestSuite,
  store: storeSuite,
};
