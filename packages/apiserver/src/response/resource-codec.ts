/**
 * Encodes the stored objects of one resource in the request's version. Created once for each resource table;
 * an object revision's encoding is cached with the object (`StoredObject.encoded`) and shared by get, list
 * and watch.
 *
 * Bytes of the storage version are served as they are. JSON of every version begins with the same head for
 * all objects of the resource, which list items of built-in kinds leave out as kube-apiserver's do:
 *
 *   {"kind":"Pod","apiVersion":"v1","metadata":{...},"spec":...}   ->   {"metadata":{...},"spec":...}
 */
import {
  type GroupVersionKind,
  goJson,
  type JsonObject,
  type KubernetesObject,
  parseJson,
} from "@quorate/object";
import type { ByteSource, StoredObject } from "@quorate/registry";
import {
  apiVersionOf,
  encodeMessage,
  endOfMetadata,
  type Kind,
  type ResourceTable,
  type SchemaRegistry,
  StoredMessages,
  type TypeTable,
} from "@quorate/schema";

const QUOTE = 0x22;
const OPEN = Buffer.from("{");
const CLOSE = Buffer.from("}");
/** Room for a tag and a length. */
const fieldHead = Buffer.alloc(6);

/** Immutable; shared by all requests for the resource in this version. */
export class ResourceCodec {
  readonly resource: ResourceTable;
  readonly kind: Kind;
  readonly listKind: GroupVersionKind;
  readonly apiVersion: string;
  /** Custom resources and a few others have no protobuf form. */
  readonly hasProtobuf: boolean;
  /** Compat: list items of custom resources carry their kind; untyped clients rely on it. */
  readonly itemsNameKind: boolean;
  readonly #schema: SchemaRegistry;
  readonly #isStorage: boolean;
  /** Set where a stored message is converted to this version without being decoded. */
  readonly #converted: { from(message: Buffer): Buffer; readonly messages: StoredMessages } | undefined;
  readonly #headLength: number;
  readonly #jsonForm: string;
  readonly #messageForm: string;
  readonly #partialForm: string;

  constructor(schema: SchemaRegistry, resource: ResourceTable) {
    const { group, version, kind, storage } = resource;
    this.resource = resource;
    this.listKind = { group, version, kind: resource.listKind ?? `${kind}List` };
    this.apiVersion = apiVersionOf(group, version);
    this.kind = schema.kindOf(resource);
    this.hasProtobuf = this.kind.hasProtobuf;
    this.itemsNameKind = resource.customKind !== undefined;
    this.#schema = schema;
    this.#isStorage = storage.group === group && storage.version === version;
    const from = this.kind.messageFromStorage;
    this.#converted = from && { from, messages: new StoredMessages(schema, resource) };
    this.#headLength = Buffer.byteLength(`{"kind":"${kind}","apiVersion":"${this.apiVersion}",`);
    this.#jsonForm = `json ${this.apiVersion}`;
    this.#messageForm = `protobuf ${this.apiVersion}`;
    this.#partialForm = "protobuf partial";
  }

  /** Compact JSON without a newline, in the version of the resource. Shared: must not be changed. */
  json(stored: StoredObject): Buffer {
    return this.#isStorage ? stored.json : stored.encoded(this.#jsonForm, this.#encodeJson);
  }

  /** As `json`; to be used up before any object is read again. */
  peekJson(stored: StoredObject): Buffer {
    return this.#isStorage ? stored.peekJson() : this.json(stored);
  }

  /** Whether `json` of an object costs nothing. */
  holdsJson(stored: StoredObject): boolean {
    return this.#isStorage ? stored.holdsJson : stored.findEncoded(this.#jsonForm) !== undefined;
  }

  /** The object decoded in the version of the resource; a fresh copy. */
  decode(stored: StoredObject): KubernetesObject {
    return this.versioned(stored.decode());
  }

  /** A stored object (decoded) in the version of the resource. */
  versioned(object: KubernetesObject): KubernetesObject {
    return this.#isStorage ? object : this.kind.fromStorage(object);
  }

  /** Where the part of `json` begins that a list item consists of, after its opening brace. */
  itemOffset(json: Buffer): number {
    if (this.itemsNameKind) return OPEN.length;
    const at = this.#headLength;
    // Bytes stored by another server may have another head: such an item is sent whole.
    return json[at] === QUOTE && json[at + 1] === 0x6d && json[at + 9] === QUOTE ? at : OPEN.length;
  }

  /** The protobuf message without its envelope. Shared: must not be changed. */
  message(stored: StoredObject): Buffer {
    return (this.#isStorage && stored.message) || stored.encoded(this.#messageForm, this.#encodeMessage);
  }

  /**
   * The message of a PartialObjectMetadata without its envelope. Shared: must not be changed. Compat: it is
   * the same in all versions, without the annotations that a conversion adds.
   */
  partialMessage(stored: StoredObject): Buffer {
    const message = stored.message ?? (this.#isStorage && stored.findEncoded(this.#messageForm));
    if (message) return message.subarray(0, endOfMetadata(message));
    return stored.encoded(this.#partialForm, this.#encodePartial);
  }

  /** `message` or `partialMessage` for a list or watch, without a new buffer for a delta. */
  listedMessage(stored: StoredObject, isPartial: boolean): ByteSource {
    const source = (this.#isStorage || isPartial) && stored.messageSource;
    if (!source) return isPartial ? this.partialMessage(stored) : this.message(stored);
    if (!isPartial) return source;
    if (!Buffer.isBuffer(source)) source.subarray(0, fieldHead.length).copy(fieldHead, 0);
    return source.subarray(0, endOfMetadata(Buffer.isBuffer(source) ? source : fieldHead));
  }

  /**
   * As `decode`, with the fields that the printer names, or else without the managed fields: they are up to
   * half of an object, and in no built-in column.
   */
  decodeForPrinting(stored: StoredObject): KubernetesObject {
    const { printedFields } = this.kind.printer;
    const message = this.#convertedMessage(stored);
    if (message) return this.#converted!.messages.decode(message, true);
    if (!this.#isStorage || (this.itemsNameKind && !printedFields)) return this.decode(stored);
    return stored.decodeSparsely(printedFields);
  }

  #convertedMessage(stored: StoredObject): Buffer | undefined {
    const message = this.#converted && stored.message;
    return message && this.#converted!.from(message);
  }

  readonly #encodeJson = (stored: StoredObject): Buffer => {
    const message = this.#convertedMessage(stored);
    if (message) return Buffer.from(this.#converted!.messages.peekJson(message));
    return Buffer.from(goJson(this.decode(stored)));
  };

  readonly #encodeMessage = (stored: StoredObject): Buffer =>
    this.#convertedMessage(stored) ??
    encodeMessage(
      this.#schema.typeOf(this.resource),
      this.decode(stored) as unknown as JsonObject,
      this.#resolve,
    );

  readonly #encodePartial = (stored: StoredObject): Buffer => {
    const metadata = parseJson(stored.peekMetadataJson().toString("utf8")) as JsonObject;
    return encodeMessage(this.#schema.typeOf(PARTIAL), { metadata }, this.#resolve);
  };

  readonly #resolve = (ref: string): TypeTable => this.#schema.resolve(ref);
}

/** The kind of PartialObjectMetadata responses. */
export const PARTIAL: GroupVersionKind = {
  group: "meta.k8s.io",
  version: "v1",
  kind: "PartialObjectMetadata",
};

/** What precedes the metadata in the JSON of a PartialObjectMetadata; a closing brace follows it. */
export function partialHead(metaVersion: string): string {
  return `{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/${metaVersion || "v1"}","metadata":`;
}

/** The JSON of a PartialObjectMetadata. */
export function partialJson(metadata: Buffer, metaVersion: string): Buffer {
  return Buffer.concat([Buffer.from(partialHead(metaVersion)), metadata, CLOSE]);
}
