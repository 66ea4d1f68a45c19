/**
 * Writes an object, and if it is too large for the store retries without its managedFields, so that no update
 * is rejected for data that the server added.
 */
import { type KubernetesObject, StatusError } from "@quorate/object";
import { isProtobuf } from "@quorate/schema";
import type { WriteEnvironment } from "./write-environment.ts";

const TOO_LARGE = 413;

/** `write` takes the object's stored bytes, `stored` at first. */
export async function retryWithoutManagedFields<T>(
  object: KubernetesObject,
  { stored, encode }: Pick<WriteEnvironment, "encode"> & { readonly stored: Buffer },
  write: (stored: Buffer) => Promise<T>,
): Promise<T> {
  try {
    return await write(stored);
  } catch (error) {
    const isTooLarge = error instanceof StatusError && error.status.code === TOO_LARGE;
    if (!isTooLarge || object.metadata.managedFields === undefined) throw error;
    const { managedFields: _fields, ...metadata } = object.metadata;
    return write(await encode({ ...object, metadata }, isProtobuf(stored)));
  }
}
