/**
 * One object revision in the watch cache: its served bytes, in JSON or protobuf as it is stored, plus the few
 * decoded values that selectors needed. Everything is computed on first use and then shared by get, list
 * and watch.
 */

import { BoundedCache, BytePool, messageOf } from "@quorate/base";
import {
  internalError,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  type ObjectMeta,
  objectJson,
  parseJson,
  rememberStoredRawExtensions,
} from "@quorate/object";
import type { FieldMask, Kind, KindVersions, StoredMessages } from "@quorate/schema";
import type { ByteSource, StoredObject } from "../stored-object.ts";
import { Delta, type DeltaEncoder } from "./delta.ts";
import { pathOf, valueEnd } from "./json-bytes.ts";
import { maskedJson } from "./masked-json.ts";
import { readLabels, readMessageLabels } from "./read-labels.ts";
import {
  inStoredOrder,
  isEncryptedValue,
  isStoredAs,
  metadataOffset,
  replaceVersion,
  spliceVersion,
} from "./stored-bytes.ts";

/** Converts a value that another server stored (undefaulted, other field order) to ours; may throw. */
export interface ForeignReader {
  (value: Uint8Array): Buffer;
  /** The prefix of values in our own encoding; absent: that of any object. */
  readonly head?: Buffer;
  /** Absent if the resource is stored only as JSON. */
  readonly messages?: StoredMessages | undefined;
}

/** An object converted to versions of a custom resource, by apiVersion. */
type Views = Map<string, { readonly by: KindVersions; readonly object: CachedObject }>;

/** A linked list of an object's encodings: there is seldom more than one. */
interface Encoding {
  readonly form: string;
  readonly bytes: Buffer;
  readonly next: Encoding | undefined;
}

/** A linked list of the selectable fields that have been read. */
interface Field {
  readonly name: string;
  readonly value: string;
  readonly next: Field | undefined;
}

const METADATA = pathOf("metadata");
const MANAGED_FIELDS = pathOf("metadata.managedFields");

/** Encodings live as long as their objects. */
const encodingPool = new BytePool();

let made = 0;

/** Bound: lists of one field, by its value. The pods of a node share that of `spec.nodeName`. */
const sharedFields = new BoundedCache<string, Field>(16_384);
const SHARED_LENGTH_MAX = 253;

function withField(next: Field | undefined, name: string, value: string): Field {
  const isShared = next === undefined && value.length <= SHARED_LENGTH_MAX;
  const known = isShared ? sharedFields.get(value) : undefined;
  if (known?.name === name) return known;
  const field = { name: pathOf(name).text, value, next };
  if (isShared) sharedFields.set(value, field);
  return field;
}

type Labels = Readonly<Record<string, string>> | undefined;

function jsonAt(json: Buffer, path: string): Buffer | undefined {
  const at = pathOf(path).offsetIn(json);
  return at < 0 ? undefined : json.subarray(at, valueEnd(json, at));
}

/** A revision of an object, immutable to all who share it. */
export class CachedObject implements StoredObject {
  readonly namespace: string;
  readonly name: string;
  readonly revision: number;
  readonly serial = made++;
  /** As served; if `#foreign` is set, as another server stored them. */
  #held: Buffer | Delta;
  #initialBytes: number;
  #base: Buffer | undefined;
  #foreign: ForeignReader | undefined;
  /** Set if the bytes are a protobuf message. */
  #messages: StoredMessages | undefined;
  #labels: Labels | null = null;
  #fields: Field | undefined;
  #metadataEnd = 0;
  #encodings: Encoding | undefined;
  /** The kind that serves the stored bytes unchanged (the usual case), or the views of several versions. */
  #views: KindVersions | Views | undefined;

  constructor(namespace: string, name: string, revision: number, bytes: Buffer, foreign?: ForeignReader) {
    this.namespace = namespace;
    this.name = name;
    this.revision = revision;
    this.#held = bytes;
    this.#initialBytes = bytes.length;
    this.#foreign = foreign;
  }

  /** The object of a stored value, which is copied: it may be a slice of something large. */
  static ofStored(
    { namespace, name, revision }: Pick<CachedObject, "namespace" | "name" | "revision">,
    stored: Buffer,
    foreign: ForeignReader,
    pool: BytePool,
  ): CachedObject {
    const object = new CachedObject(namespace, name, revision, stored, foreign);
    if (!object.#adopt(stored, foreign, pool)) object.#held = pool.copy(stored);
    object.#initialBytes = object.bytes;
    return object;
  }

  /** Takes a value in one of our encodings; false for any other. */
  #adopt(stored: Buffer, { head, messages }: ForeignReader, pool: BytePool): boolean {
    const message = messages?.served(stored, this.revision, pool);
    const offset = message ? 0 : metadataOffset(stored, head);
    if (offset < 0) return false;
    this.#held = message ?? spliceVersion(stored, offset, this.revision, pool);
    this.#messages = message && messages;
    this.#foreign = undefined;
    return true;
  }

  get #bytes(): Buffer {
    return this.#held instanceof Delta ? this.#held.toBuffer() : this.#held;
  }

  /** Safety: for readers that keep no part of the buffer, and read no other object meanwhile. */
  get #peeked(): Buffer {
    return this.#held instanceof Delta ? this.#held.peek() : this.#held;
  }

  /** After `compress`: the base of this object's delta, or its own bytes if it has none. */
  get base(): Buffer | undefined {
    return this.#base;
  }

  /**
   * Keeps the bytes as a delta against the first of `bases` that is similar enough, or else a copy. Returns
   * the size of the new delta, or 0.
   */
  compress(encoder: DeltaEncoder, bases: readonly (Buffer | undefined)[]): number {
    if (this.#foreign || this.#base) return 0;
    const bytes = this.#bytes;
    for (const base of bases) {
      const delta = base && encoder.encode(bytes, base);
      if (delta === undefined) continue;
      this.#held = delta;
      this.#base = base;
      return delta.heldBytes;
    }
    this.#base = Buffer.allocUnsafeSlow(bytes.length);
    this.#base.set(bytes);
    this.#held = this.#base;
    return 0;
  }

  get key(): string {
    return this.namespace === "" ? this.name : `${this.namespace}/${this.name}`;
  }

  get json(): Buffer {
    return this.holdsJson ? this.#bytes : Buffer.from(this.peekJson());
  }

  peekJson(): Buffer {
    return this.#ownMessages?.peekJson(this.#peeked) ?? this.#peeked;
  }

  get message(): Buffer | undefined {
    return this.#ownMessages && this.#bytes;
  }

  get messageSource(): ByteSource | undefined {
    return this.#ownMessages && this.#held;
  }

  get holdsJson(): boolean {
    return !this.#ownMessages && !(this.#held instanceof Delta);
  }

  /** `#messages`, once `#bytes` are in one of our encodings. */
  get #ownMessages(): StoredMessages | undefined {
    if (this.#foreign) this.#readForeign(this.#foreign);
    return this.#messages;
  }

  /** Ensures that `json` will not throw; throws a 500 that names the object if it is unreadable. */
  requireReadable(): void {
    if (this.#foreign) this.#readForeign(this.#foreign);
  }

  /** What `requireReadable` would throw; undefined if it is readable. */
  findReadError(): unknown {
    try {
      this.requireReadable();
      return undefined;
    } catch (error) {
      return error;
    }
  }

  #readForeign(read: ForeignReader): void {
    let stored: Buffer;
    try {
      stored = read(this.#bytes);
    } catch (error) {
      throw internalError(`unable to read what is stored as ${this.key}: ${messageOf(error)}`, {
        cause: error,
      });
    }
    this.#adopt(stored, read, encodingPool);
  }

  decode(): KubernetesObject {
    const messages = this.#ownMessages;
    if (messages) return messages.decode(this.#peeked);
    const json = this.#bytes;
    return rememberStoredRawExtensions(parseJson(json.toString("utf8")) as KubernetesObject, json);
  }

  decodeSparsely(mask?: FieldMask): KubernetesObject {
    const messages = this.#ownMessages;
    if (messages)
      return mask ? messages.decodeMasked(this.#peeked, mask) : messages.decode(this.#bytes, true);
    if (mask) return parseJson(maskedJson(this, mask)) as KubernetesObject;
    const json = this.#peeked;
    const at = MANAGED_FIELDS.offsetIn(json);
    if (at < 0) return this.decode();
    const rest = json.toString("utf8", valueEnd(json, at));
    return parseJson(`${json.toString("utf8", 0, at)}[]${rest}`) as KubernetesObject;
  }

  /** The object's labels, read once. */
  get labels(): Labels {
    if (this.#labels === null) {
      const messages = this.#ownMessages;
      this.#labels = messages ? readMessageLabels(messages, this.#peeked) : readLabels(this.#peeked);
    }
    return this.#labels;
  }

  /** The value of a selectable field, read once by `read`. */
  field(name: string, read: Kind["fieldText"]): string {
    if (name === "metadata.name") return this.name;
    if (name === "metadata.namespace") return this.namespace;
    for (let known = this.#fields; known !== undefined; known = known.next) {
      if (known.name === name) return known.value;
    }
    const value = read((path) => this.valueAt(path), name);
    this.#fields = withField(this.#fields, name, value);
    return this.#fields.value;
  }

  valueAt(path: string): JsonValue | undefined {
    const messages = this.#ownMessages;
    if (messages) return messages.valueAt(this.#peeked, path);
    const json = jsonAt(this.#peeked, path);
    return json && parseJson(json.toString("utf8"));
  }

  bytesAt(path: string): Buffer | undefined {
    const messages = this.#ownMessages;
    return messages ? messages.bytesAt(this.#bytes, path) : jsonAt(this.#bytes, path);
  }

  metadataValue<Name extends keyof ObjectMeta>(name: Name): ObjectMeta[Name] | undefined {
    // A search is much faster than walking over the managed fields to find that a member is absent.
    if (!this.#ownMessages && !this.#peeked.includes(`"${name}":`)) return undefined;
    return (this.valueAt(`metadata.${name}`) ?? undefined) as ObjectMeta[Name] | undefined;
  }

  peekMetadataJson(): Buffer {
    const messages = this.#ownMessages;
    const bytes = this.#peeked;
    if (messages) return messages.peekMetadataJson(bytes);
    const start = METADATA.offsetIn(bytes);
    this.#metadataEnd ||= valueEnd(bytes, start);
    return bytes.subarray(start, this.#metadataEnd);
  }

  /** Whether this is what `stored` would be at this revision. */
  isStoredAs(stored: Buffer): boolean {
    const messages = this.#ownMessages;
    if (!messages) return isStoredAs(this.#peeked, stored, this.revision);
    return messages.served(stored, this.revision)?.equals(this.#peeked) === true;
  }

  findEncoded(form: string): Buffer | undefined {
    let known = this.#encodings;
    while (known !== undefined && known.form !== form) known = known.next;
    return known?.bytes;
  }

  encoded(form: string, encode: (stored: StoredObject) => Buffer): Buffer {
    const known = this.findEncoded(form);
    if (known !== undefined) return known;
    const bytes = encodingPool.keep(encode(this));
    this.#encodings = { form, bytes, next: this.#encodings };
    return bytes;
  }

  /** A revision that has been replaced is seldom read again. */
  dropEncodings(): void {
    this.#encodings = undefined;
  }

  /** The view that `show` cached for a kind; undefined if there is none for this generation of the kind. */
  shownBy(kind: KindVersions): CachedObject | undefined {
    const views = this.#views;
    if (views === kind) return this;
    if (!(views instanceof Map)) return undefined;
    const view = views.get(kind.apiVersion);
    return view?.by === kind ? view.object : undefined;
  }

  /** Caches the object's view for a kind: `json`, or the stored bytes if that is undefined. */
  show(kind: KindVersions, json: JsonObject | undefined): CachedObject {
    if (json === undefined && !(this.#views instanceof Map)) {
      this.#views = kind;
      return this;
    }
    const bytes = json && Buffer.from(objectJson(inStoredOrder(json as unknown as KubernetesObject)));
    const object = bytes ? new CachedObject(this.namespace, this.name, this.revision, bytes) : this;
    if (!(this.#views instanceof Map)) this.#views = new Map();
    this.#views.set(kind.apiVersion, { by: kind, object });
    return object;
  }

  /** The same content at another revision, as a DELETED event carries it. */
  atRevision(revision: number): CachedObject {
    const { namespace, name } = this;
    if (this.#foreign) return new CachedObject(namespace, name, revision, this.#bytes, this.#foreign);
    const bytes =
      this.#messages?.withVersion(this.#peeked, revision, encodingPool) ??
      encodingPool.keep(replaceVersion(this.#peeked, this.revision, revision));
    const object = new CachedObject(namespace, name, revision, bytes);
    object.#messages = this.#messages;
    return object;
  }

  /** Whether it is still encrypted, and so unreadable. */
  get isEncrypted(): boolean {
    return this.#foreign !== undefined && isEncryptedValue(this.#bytes);
  }

  get bytes(): number {
    return this.#held.length;
  }

  /** For totals: unlike `bytes`, it stays the same when another server's value is converted. */
  get initialBytes(): number {
    return this.#initialBytes;
  }
}
