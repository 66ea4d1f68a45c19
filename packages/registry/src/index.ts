export type { CacheImage } from "./cache/cache-image.ts";
export { CompleteFollower } from "./complete-follower.ts";
export { statusOfKvError } from "./kv-status.ts";
export { ObjectFollower, pullFollowers } from "./object-follower.ts";
export { ObjectLookup } from "./object-lookup.ts";
export { INITIAL_EVENTS_END } from "./object-watcher.ts";
export { type ObjectStoresOptions, openObjectStores } from "./open-object-stores.ts";
export { Pacer } from "./pacer.ts";
export type {
  CommitTimes,
  DeleteOptions,
  ListOptions,
  ListResult,
  ObjectStores,
  ObjectWatch,
  ReadPoint,
  ResourceStore,
  StoredObject,
  WatchEvent,
  WatchEventType,
  WatchOptions,
  WriteContext,
} from "./resource-store.ts";
export type { ConversionRequest, ConvertObjects } from "./versions/object-converter.ts";
