/** The error for an applied state that is not what was written to it. */
import { CodedError } from "@quorate/base";
import type { OrderedStore } from "./ordered-store.ts";

/** STATE_DAMAGED, reported to the ordered store, which knows its files and whom to stop. */
export function stateDamage(disk: OrderedStore, reason: string): Error {
  return disk.reportDamage?.(reason) ?? new CodedError("STATE_DAMAGED", `the state is damaged: ${reason}`);
}
