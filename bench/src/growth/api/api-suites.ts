/** The API's suites of the growth benchmark. */
import type { GrowthSuite } from "../growth-case.ts";
import { ApiSuite } from "./api-suite.ts";
import { customScenarios } from "./custom-scenarios.ts";
import { kindScenarios } from "./kind-scenarios.ts";
import { objectScenarios } from "./object-scenarios.ts";
import { requestScenarios } from "./request-scenarios.ts";
import type { Scenario } from "./scenario.ts";

const ITEMS = 10_000;
/** Fewer, for there are two thousand cases. */
const KIND_ITEMS = 4000;
/** More than any body has room for. */
const LARGEST_ITEMS = 2_000_000;
/** Sent at the largest size: a map and the costliest list of the built-in kinds, and some of the rest. */
const LARGEST_PARTS = /^(configmaps data|pods spec\.containers) (write|merge-patch|update|apply)/;
const LARGEST_OTHERS =
  /^(body|head|selector .* list|managedFields apply|custom (map list|CEL rule on each item)|crd .* create)/;

function* otherScenarios(): Iterable<Scenario> {
  yield* objectScenarios();
  yield* requestScenarios();
  yield* customScenarios();
}

function* largestScenarios(): Iterable<Scenario> {
  for (const scenario of kindScenarios()) if (LARGEST_PARTS.test(scenario.name)) yield scenario;
  for (const scenario of otherScenarios()) if (LARGEST_OTHERS.test(scenario.name)) yield scenario;
}

/** Every list and map of the built-in kinds. */
export const kindsSuite = (): GrowthSuite =>
  new ApiSuite({ items: KIND_ITEMS, scenarios: kindScenarios, smokeStep: 37 });

/** What the kind tables don't tell of: CRDs, managedFields, admission, encodings, headers, selectors. */
export const requestsSuite = (): GrowthSuite =>
  new ApiSuite({ items: ITEMS, scenarios: otherScenarios, smokeStep: 7 });

/** A choice of both, as large as the limits on bodies, stored objects and headers allow. */
export const largestSuite = (): GrowthSuite =>
  new ApiSuite({ items: LARGEST_ITEMS, scenarios: largestScenarios, smokeStep: 0 });
