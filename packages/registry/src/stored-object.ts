/** An object as the stores return it: its served bytes, decoded only on demand. */
import type { KubernetesObject } from "@quorate/object";

/** The bytes from `start` to before `end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** One object revision, shared by get, list and watch. Immutable. */
export interface StoredObject {
  readonly namespace: string;
  readonly name: string;
  /** mod_revision of its key: the object's resourceVersion. */
  readonly revision: number;
  /** JSON as served in the storage version, resourceVersion spliced in. Must not be changed. */
  readonly json: Buffer;
  /** Where the value of `metadata` lies in `json`. */
  readonly metadataRange: ByteRange;
  /** A fresh decoded copy, which the caller may change. */
  decode(): KubernetesObject;
  /** As `decode`, with an empty `metadata.managedFields`. */
  decodeWithoutManagedFields(): KubernetesObject;
  /**
   * Encoded once for each (group version, media type), then shared; `encode` makes the bytes on the first
   * call.
   */
  encoded(form: string, encode: (stored: StoredObject) => Buffer): Buffer;
  /** What `encoded` has cached for a form. */
  findEncoded(form: string): Buffer | undefined;
}
