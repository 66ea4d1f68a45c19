/** The API's suites of the growth benchmark. */
import type { GrowthSuite } from "../growth-case.ts";
import { ApiSuite } from "./api-suite.ts";
import { customScenarios } from "./custom-scenarios.ts";
import { kindScenarios } from "./kind-scenarios.ts";
import { objectScenarios } from "./object-scenarios.ts";
import { requestScenarios } from "./request-scenarios.ts";
import type { Scenario } from "./scenario.ts";

const ITEMS = 10_000;
/** More than any body has room for. */
const LARGEST_ITEMS = 2_000_000;
/** The parts of built-in kinds that are sent at the largest size: a map, a set, and the costliest lists. */
const LARGEST_PARTS = /^(configmaps (data|metadata\.finalizers)|pods spec\.(containers|tolerations)) /;

function* otherScenarios(): Iterable<Scenario> {
  yield* objectScenarios();
  yield* requestScenarios();
  yield* customScenarios();
}

function* largestScenarios(): Iterable<Scenario> {
  for (const scenario of kindScenarios()) if (LARGEST_PARTS.test(scenario.name)) yield scenario;
  yield* otherScenarios();
}

/** Every list and map of the built-in kinds. */
export const kindsSuite = (): GrowthSuite =>
  new ApiSuite({ items: ITEMS, scenarios: kindScenarios, smokeStep: 37 });

/** What the kind tables don't tell of: CRDs, managedFields, admission, encodings, headers, selectors. */
export const requestsSuite = (): GrowthSuite =>
  new ApiSuite({ items: ITEMS, scenarios: otherScenarios, smokeStep: 7 });

/** A choice of both, as large as the limits on bodies, stored objects and headers allow. */
export const largestSuite = (): GrowthSuite =>
  new ApiSuite({ items: LARGEST_ITEMS, scenarios: largestScenarios, smokeStep: 0 });
