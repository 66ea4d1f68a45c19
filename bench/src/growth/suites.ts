/** The suites of the growth benchmark by name, in the order in which they run. */
import type { GrowthSuite } from "./growth-case.ts";

/** Making a suite starts nothing. */
export const SUITES: Readonly<Record<string, () => GrowthSuite>> = {};
