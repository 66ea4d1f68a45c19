/** An object as the stores return it: its served bytes, decoded only on demand. */
import type { JsonValue, KubernetesObject, ObjectMeta } from "@quorate/object";
import type { FieldMask } from "@quorate/schema";

/** Bytes that are read only by copying them. A Buffer is one. */
export interface ByteSource {
  readonly length: number;
  /** `into` must have room for all. Returns `length`. */
  copy(into: Buffer, at: number): number;
  subarray(start: 0, end: number): ByteSource;
}

/** One object revision, shared by get, list and watch. Immutable. */
export interface StoredObject {
  readonly namespace: string;
  readonly name: string;
  /** mod_revision of its key: the object's resourceVersion. */
  readonly revision: number;
  /** Its identity within this thread, for caches that must not retain it. */
  readonly serial: number;
  /** The size of `message` if there is one, else `json`. */
  readonly bytes: number;
  /** The protobuf message as served in the storage version, if it is stored so. Must not be changed. */
  readonly message: Buffer | undefined;
  /** The same at no cost: `message` may have to be put together from a delta each time. */
  readonly messageSource: ByteSource | undefined;
  /** Whether `json` costs nothing. */
  readonly holdsJson: boolean;
  /** JSON as served in the storage version; written anew from `message` each time. Must not be changed. */
  readonly json: Buffer;
  /** As `json`, without a new buffer: it must be used up before any object is read again. */
  peekJson(): Buffer;
  /** The value of `metadata` in `json`, likewise. */
  peekMetadataJson(): Buffer;
  /** Decodes only the value at a path such as `spec.nodeName`. */
  valueAt(path: string): JsonValue | undefined;
  /** Decodes only one field of the metadata. */
  metadataValue<Name extends keyof ObjectMeta>(name: Name): ObjectMeta[Name] | undefined;
  /** The encoded struct, list or map at a path: equal bytes mean equal values. */
  bytesAt(path: string): Buffer | undefined;
  /** A fresh decoded copy, which the caller may change. */
  decode(): KubernetesObject;
  /**
   * As `decode`, for a caller that reads few of the fields, and not `metadata.managedFields`: JSON is parsed
   * without those, and the large fields of protobuf are decoded when they are read. With a
   * mask, the fields outside it may be absent.
   */
  decodeSparsely(mask?: FieldMask): KubernetesObject;
  /**
   * Encoded once for each (group version, media type), then shared; `encode` makes the bytes on the first
   * call.
   */
  encoded(form: string, encode: (stored: StoredObject) => Buffer): Buffer;
  /** What `encoded` has cached for a form. */
  findEncoded(form: string): Buffer | undefined;
}
