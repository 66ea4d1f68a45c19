/** Warnings of RuntimeClasses. */
import type { RuntimeClass } from "@quorate/schema/api/node/v1";
import { nodeLabelMessage } from "../core/node/deprecated-labels.ts";

/** Warns of deprecated node labels in the node selector. */
export function runtimeClassWarnings({ scheduling }: RuntimeClass): string[] {
  return Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) => {
    const message = nodeLabelMessage(key);
    return message ? [`scheduling.nodeSelector: ${message}`] : [];
  });
}
