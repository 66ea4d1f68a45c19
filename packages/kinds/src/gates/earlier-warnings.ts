/** The wording of warnings in earlier releases. */
import type { KindRules, StrategyContext } from "@quorate/schema";

const NON_STANDARD = /^(\S+: non-standard (?:IP address|CIDR value) "[^"]*") is invalid:/;

function reworded(texts: string[], { gates }: StrategyContext): string[] {
  if (texts.length === 0 || gates.hasChange("NonStandardIPsInvalid")) return texts;
  return texts.map((text) =>
    text.replace(NON_STANDARD, "$1 will be considered invalid in a future Kubernetes release:"),
  );
}

/** A kind's rules for warnings, in the wording of the release that is served. */
export function earlierWarnings({ warnings, statusWarnings }: KindRules): KindRules {
  return {
    warnings: warnings && ((next, current, context) => reworded(warnings(next, current, context), context)),
    statusWarnings:
      statusWarnings &&
      ((next, current, context) => reworded(statusWarnings(next, current, context), context)),
  };
}
