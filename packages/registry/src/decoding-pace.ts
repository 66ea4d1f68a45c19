/** Time slices for responses that decode their objects: they cost more than the bytes that they send. */
import type { StoredObject } from "./stored-object.ts";
import { afterTimeSlice } from "./time-slice.ts";

/** Bound: bytes of objects between two looks at the time slice. A smaller list is made in one go. */
export const DECODED_BYTES_MAX = 128 << 10;

/** One for each loop over objects. */
export class DecodingPace {
  #bytes = 0;

  /** Call it after each object. Undefined while the list may go on; else resolves when it may. */
  after(object: StoredObject): Promise<void> | undefined {
    this.#bytes += object.bytes;
    if (this.#bytes < DECODED_BYTES_MAX) return undefined;
    this.#bytes = 0;
    return afterTimeSlice();
  }
}

/**
 * For a response that begins by decoding objects: many such requests may arrive in one turn. Undefined if it
 * may begin now; else resolves when it may.
 */
export function beforeDecoding(objects: readonly StoredObject[]): Promise<void> | undefined {
  let bytes = 0;
  for (const object of objects) {
    bytes += object.bytes;
    if (bytes >= DECODED_BYTES_MAX) return afterTimeSlice();
  }
  return undefined;
}
