/** The limits of one of several processes that serve the API. */
import { DEFAULT_LIMITS, type Limits } from "@quorate/apiserver";

/**
 * One worker's share of the limits, so that all together admit the configured amount; no share is zero. APF
 * seats are divided where they are assigned, by `seatPart`.
 */
export function shareOut(limits: Partial<Limits> | undefined, part: Limits["seatPart"]): Partial<Limits> {
  const { readingInFlightMax, mutatingInFlightMax, requestBytesMax, isFair } = {
    ...DEFAULT_LIMITS,
    ...limits,
  };
  const partOf = (max: number) =>
    isFair ? max : Math.max(1, Math.floor((max + part.count - 1 - part.index) / part.count));
  return {
    ...limits,
    readingInFlightMax: partOf(readingInFlightMax),
    mutatingInFlightMax: partOf(mutatingInFlightMax),
    seatPart: part,
    requestBytesMax: requestBytesMax / part.count,
  };
}
