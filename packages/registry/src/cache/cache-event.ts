/**
 * One change of one object, shared by all watchers of its resource. Its frames are encoded once for each form
 * and cached while the event is recent: almost all watchers read an event soon after it arrives.
 */
import { BytePool } from "@quorate/base";
import type { WatchEvent, WatchEventType } from "../resource-store.ts";
import type { StoredObject } from "../stored-object.ts";
import type { CachedObject } from "./cached-object.ts";

/** In Node's pool a cached frame would keep a slab of short-lived buffers until a full garbage collection. */
const framePool = new BytePool();

/** A view of an event with the type that a watcher's selector gives it. */
export class TypedEvent implements WatchEvent {
  readonly type: WatchEventType;
  readonly revision: number;
  readonly object: StoredObject;
  /** For a MODIFIED event: the change, to which another selector may give another type. */
  readonly change: CacheEvent | undefined;
  #frames: Map<string, Buffer> | undefined;
  /** The same event with the object converted to other versions of a custom resource. */
  #views: Map<StoredObject, TypedEvent> | undefined;

  constructor(type: WatchEventType, revision: number, object: StoredObject, change?: CacheEvent) {
    this.change = change;
    this.type = type;
    this.revision = revision;
    this.object = object;
  }

  get previous(): StoredObject | undefined {
    return this.change?.previous;
  }

  frame(form: string, encode: (type: WatchEventType, object: StoredObject) => Buffer): Buffer {
    let frame = this.#frames?.get(form);
    if (!frame) {
      frame = framePool.keep(encode(this.type, this.object));
      this.#frames ??= new Map();
      this.#frames.set(form, frame);
    }
    return frame;
  }

  /** This event with another form of its object; made once for all watchers. */
  showing(object: StoredObject): TypedEvent {
    let view = this.#views?.get(object);
    if (!view) {
      view = new TypedEvent(this.type, this.revision, object);
      this.#views ??= new Map();
      this.#views.set(object, view);
    }
    return view;
  }
}

/** An initial event: only one watcher gets it, so its frame is not cached. */
export class InitialEvent extends TypedEvent {
  constructor(object: StoredObject) {
    super("ADDED", object.revision, object);
  }

  override frame(_form: string, encode: (type: WatchEventType, object: StoredObject) => Buffer): Buffer {
    return encode(this.type, this.object);
  }
}

/** An event of an object that can't be read. A MODIFIED one has `previous`, which the watcher has seen. */
export class UnreadableEvent extends TypedEvent {
  readonly readError: unknown;

  constructor(type: WatchEventType, revision: number, object: CachedObject, change?: CacheEvent) {
    super(type, revision, object, change);
    this.readError = object.findReadError();
  }
}

/** A change with the states before and after it. */
export class CacheEvent {
  readonly revision: number;
  readonly key: string;
  /** The state after; undefined for a deletion. */
  readonly object: CachedObject | undefined;
  readonly previous: CachedObject | undefined;
  readonly atMs: number;
  /** Fixed, although an object's size changes when another server's value is converted. */
  readonly bytes: number;
  #added: TypedEvent | undefined;
  #modified: TypedEvent | undefined;
  #deleted: TypedEvent | undefined;

  constructor(
    revision: number,
    key: string,
    object: CachedObject | undefined,
    previous: CachedObject | undefined,
    atMs: number,
  ) {
    this.revision = revision;
    this.key = key;
    this.object = object;
    this.previous = previous;
    this.atMs = atMs;
    this.bytes = (object ?? previous)?.bytes ?? 0;
  }

  /**
   * The event for a watcher, given whether its selector matched before and matches now; undefined if neither.
   */
  seenBy(wasSelected: boolean, isSelected: boolean): TypedEvent | undefined {
    const { revision } = this;
    if (isSelected && wasSelected) {
      this.#modified ??= new TypedEvent("MODIFIED", revision, this.object!, this);
      return this.#modified;
    }
    if (isSelected) {
      this.#added ??= new TypedEvent("ADDED", revision, this.object!);
      return this.#added;
    }
    if (!wasSelected) return undefined;
    this.#deleted ??= new TypedEvent("DELETED", revision, this.previous!.atRevision(revision));
    return this.#deleted;
  }

  dropFrames(): void {
    this.#added = undefined;
    this.#modified = undefined;
    this.#deleted = undefined;
    this.previous?.dropEncodings();
  }
}
