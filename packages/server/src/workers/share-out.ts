/** The limits of one of several processes that serve the API. */
import { DEFAULT_LIMITS, type Limits } from "@quorate/apiserver";

/**
 * A worker's part, so that all together let in what was asked for; none lets in nothing. Seats of priority
 * levels are parted where they are given out, by `seatPart`.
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
