/** The context of a plain write, with the default feature gates. */
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import type { StrategyContext } from "@quorate/schema";

export const context: StrategyContext = {
  namespace: "ns",
  subresource: "",
  now: "2026-01-01T00:00:00Z",
  userName: "tester",
  userGroups: [],
  gates: DEFAULT_FEATURE_GATES,
  dryRun: false,
};
