export { addCount } from "./add-count.ts";
export { BoundedCache } from "./bounded-cache.ts";
export { BytePool } from "./byte-pool.ts";
export { compareBytes, dataViewOf, equalBytes, prefixEnd } from "./bytes.ts";
export {
  type Clock,
  ManualClock,
  SystemClock,
  sleepOn,
  startPolling,
  startTimer,
  type Timer,
} from "./clock.ts";
export { CodedError, hasCode, messageOf } from "./coded-error.ts";
export { CRC32C_START, crc32c, crc32cOf } from "./crc32c.ts";
export { escapeControlCharacters } from "./escape-control-characters.ts";
export { ETCD_DEFAULTS } from "./etcd-defaults.ts";
export { guardSentChain, guardSentChains } from "./guard-sent-chains.ts";
export { guardStream } from "./guard-stream.ts";
export { chunkOf, lowerBound } from "./key-search.ts";
export { readKeyValueFields, writeKeyValueFields } from "./key-value-wire.ts";
export { type Log, silent } from "./log.ts";
export { lookupTable } from "./lookup-table.ts";
export { onFailedHandshake, type RemoteEnd } from "./on-failed-handshake.ts";
export { onHandshake } from "./on-handshake.ts";
export { parseBool } from "./parse-bool.ts";
export { parseJsonInt64 } from "./parse-json-int64.ts";
export { PassingMap } from "./passing-map.ts";
export { ProtoWriter } from "./proto-writer.ts";
export { QueueMap } from "./queue-map.ts";
export { type Random, seededRandom, systemRandom } from "./random.ts";
export { safeInteger } from "./safe-integer.ts";
export { StepScheduler } from "./step-scheduler.ts";
export { finishSteps, type Steps } from "./steps.ts";
export { textOfFile } from "./text-of-file.ts";
export { trustIntermediates } from "./trust-intermediates.ts";
export { atTurnEnd, endTurn } from "./turn-end.ts";
export { untilDrained } from "./until-drained.ts";
