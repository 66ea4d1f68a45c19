/**
 * The unsafe deletion of a corrupt object (KEP-3926). Nothing in it can be read, so finalizers, admission and
 * the release of what it had allocated are skipped.
 */
import { conflict, notFound } from "@quorate/object";
import { objectKey } from "../object-key.ts";
import type { DeleteResult } from "../resource-store.ts";
import type { DeleteRequest } from "./delete-object.ts";
import { storageConflict } from "./update-preconditions.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Throws a 409 for an object that can be read. */
export async function deleteUnreadable(
  { resource, writer }: WriteEnvironment,
  { namespace, name, context }: DeleteRequest,
): Promise<DeleteResult> {
  const key = objectKey(resource, namespace, name);
  // Safety: read from the store, since the cache may hold a failure to decrypt that has passed.
  const object = await writer.readStored(key);
  if (object === undefined) throw notFound(resource, name);
  if (isDecodable(() => object.decode())) {
    const why = "unsafe deletion is not allowed because the object is decodable from storage";
    throw storageConflict({ resource, writer }, { namespace, name }, why);
  }
  if (context.dryRun) return { object, deleted: true };
  const outcome = await writer.remove(key, object.revision);
  if (outcome.removed) return { object, deleted: true };
  throw outcome.current ? conflict(resource, name) : notFound(resource, name);
}

function isDecodable(decode: () => unknown): boolean {
  try {
    decode();
    return true;
  } catch {
    return false;
  }
}
