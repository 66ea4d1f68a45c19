export { setCelTimer } from "@quorate/crd";
export { InitialEvent } from "./cache/cache-event.ts";
export type { CacheImage } from "./cache/cache-image.ts";
export { plainObject } from "./cache/plain-object.ts";
export { beforeDecoding, DecodingPace } from "./decoding-pace.ts";
export { IndexInformer } from "./index-informer.ts";
export { statusOfKvError } from "./kv-status.ts";
export { ObjectInformer, pullInformers, type UnreadableObject } from "./object-informer.ts";
export { ObjectLookup } from "./object-lookup.ts";
export { INITIAL_EVENTS_END } from "./object-watcher.ts";
export type { WriteObserver } from "./object-writer.ts";
export { type ObjectStoresOptions, openObjectStores } from "./open-object-stores.ts";
export { Pacer } from "./pacer.ts";
export { perRevision } from "./per-revision.ts";
export { decodeStoredValue } from "./read-foreign.ts";
export type {
  CommitTimes,
  DeleteOptions,
  ListOptions,
  ListResult,
  ObjectStores,
  ObjectWatch,
  ReadPoint,
  ResourceStatistics,
  ResourceStore,
  WatchEvent,
  WatchEventType,
  WatchOptions,
  WriteContext,
} from "./resource-store.ts";
export type { ObjectKv, StoreOverride } from "./store-backend.ts";
export type { ByteSource, StoredObject } from "./stored-object.ts";
export { afterTimeSlice, timeSliced } from "./time-slice.ts";
export type { ConversionRequest, ConvertObjects } from "./versions/object-converter.ts";
