/**
 * DELETECOLLECTION: deletes all that a list selects, ignoring objects that are already gone. Returns the
 * list.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import { StatusError } from "@quorate/object";
import { Pacer } from "../pacer.ts";
import type { DeleteOptions, ListOptions, ListResult, WriteContext } from "../resource-store.ts";
import { deleteObject } from "./delete-object.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Bound: deletions at a time. */
const WORKERS = 16;
/** Bound: deletions that begin in one turn of the event loop. */
const BATCH = 256;

/** Deletes what `list` selects. */
export async function deleteCollection(
  environment: WriteEnvironment,
  list: ListOptions,
  options: DeleteOptions,
  context: WriteContext,
): Promise<ListResult> {
  const result = await environment.reader.list(list);
  let at = 0;
  let turn: Promise<void> | undefined;
  const work = async (): Promise<void> => {
    for (;;) {
      const item = result.items[at++];
      if (!item) return;
      // A deletion that waits for nothing, as in a dry run, would block the event loop for all items.
      if (at % BATCH === 0) turn = nextTurn();
      await turn;
      const { namespace, name } = item;
      try {
        const pacer = context.pacer && new Pacer();
        await deleteObject(environment, {
          namespace,
          name,
          options,
          context: { ...context, namespace, pacer },
        });
      } catch (error) {
        if (!(error instanceof StatusError && error.status.code === 404)) throw error;
      }
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  return result;
}
