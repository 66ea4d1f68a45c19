/**
 * DELETECOLLECTION: deletes all that a list selects, ignoring objects that are already gone. Returns the
 * list. The first error stops a client's request, and nothing is deleted after the response.
 */

import { StatusError } from "@quorate/object";
import { Pacer } from "../pacer.ts";
import type { DeleteOptions, ListOptions, ListResult, WriteContext } from "../resource-store.ts";
import { afterTimeSlice } from "../time-slice.ts";
import { deleteObject } from "./delete-object.ts";
import { isRejection } from "./is-rejection.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Bound: deletions at a time. */
const WORKERS = 16;

/** Deletes what `list` selects. */
export async function deleteCollection(
  environment: WriteEnvironment,
  list: ListOptions,
  options: DeleteOptions,
  context: WriteContext,
): Promise<ListResult> {
  const result = await environment.reader.list(list);
  const { confirmList } = context;
  await confirmList?.();
  let at = 0;
  let failure: { readonly error: unknown } | undefined;
  let isStopped = false;
  const work = async (): Promise<void> => {
    while (!isStopped) {
      const item = result.items[at++];
      if (!item) return;
      // A deletion that waits for nothing, as in a dry run, would block the event loop for all items.
      await afterTimeSlice();
      const { namespace, name } = item;
      try {
        context.requireTime?.();
        const pacer = context.pacer && new Pacer();
        await deleteObject(environment, {
          namespace,
          name,
          options: confirmList ? { ...options, preconditions: { uid: item.metadataValue("uid") } } : options,
          context: { ...context, namespace, pacer },
        });
      } catch (error) {
        const status = error instanceof StatusError ? error.status : undefined;
        const isReplaced = confirmList && status?.reason === "Conflict";
        if (status?.code === 404 || isReplaced) continue;
        failure ??= { error };
        isStopped ||= !confirmList || !isRejection(error);
      }
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  if (failure) throw failure.error;
  return result;
}
