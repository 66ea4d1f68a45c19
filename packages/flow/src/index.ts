export {
  CATCH_ALL_LEVEL,
  type Distinguisher,
  type FlowConfiguration,
  type FlowSchema,
  type PriorityLevel,
} from "./configuration.ts";
export { ONE_SEAT, SeatRequest, type WorkEstimate } from "./fair-queue.ts";
export { type FlowClass, FlowControl, type FlowControlOptions } from "./flow-control.ts";
export { type FlowState, type RequestState, requestsOf, stateOf } from "./flow-state.ts";
export { Level } from "./level.ts";
export { readFlowSchema, readPriorityLevel } from "./read-configuration.ts";
export { type RecordedRequest, type RehearsedFlow, rehearse } from "./rehearse.ts";
export { type FlowAttributes, type FlowUser, matchesSchema, whyNotMatched } from "./schema-matcher.ts";
export { dealHand, hashFlow } from "./shuffle-shard.ts";
export { TimedRatio } from "./timed-ratio.ts";
export { SchemaUsage } from "./usage.ts";
export { estimateList, estimateWrite, listBytes, STREAMED_BYTES_MAX } from "./work-estimate.ts";
