export type { CacheImage } from "./cache/cache-image.ts";
export * from "./complete-follower.ts";
export { statusOfKvError } from "./kv-status.ts";
export * from "./object-follower.ts";
export { INITIAL_EVENTS_END } from "./object-watcher.ts";
export * from "./open-object-stores.ts";
export { Pacer } from "./pacer.ts";
export type * from "./resource-store.ts";
export type * from "./versions/object-converter.ts";
