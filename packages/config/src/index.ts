/** Configuration files of the API server: strict fields, reloading, and sockets of plugins. */
export { aggregateText } from "./aggregate-text.ts";
export { ConfigurationMetrics } from "./configuration-metrics.ts";
export { hashText } from "./hash-text.ts";
export { type ConfigurationFile, type ConfigurationSource, ReloadedFile } from "./reloaded-file.ts";
export { type ConfigurationForm, checkLeniently, type FieldShape, readStrictly } from "./strict-fields.ts";
export { throttledLog } from "./throttled-log.ts";
