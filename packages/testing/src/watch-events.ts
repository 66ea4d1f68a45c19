/** The watch of the testing API's client: it resumes when its connection breaks. */

import type { IncomingMessage } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { linesOf } from "@quorate/client";
import { parseJson } from "@quorate/object";

/** One watch event; existing objects arrive as ADDED. */
export interface ObjectEvent<T> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: T;
}

/** A line of a watch; the object of an ERROR is a Status. */
interface SentEvent<T> {
  readonly type: ObjectEvent<T>["type"] | "BOOKMARK" | "ERROR";
  readonly object: T & { metadata: Metadata; message?: string; code?: number };
}

interface Metadata {
  readonly namespace?: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

const RETRY_MS = 20;
const GONE = 410;
const TOO_MANY = 429;

/** Ends once `isClosed`; rejects with errors that are not retryable. After a 410 it starts over. */
export async function* watchEvents<T>(
  open: (resourceVersion: string) => Promise<IncomingMessage>,
  isClosed: () => boolean,
): AsyncGenerator<ObjectEvent<T>, void> {
  let version = "";
  /** The last event of each object that exists, as text, since the caller may change what it gets. */
  const known = new Map<string, string>();
  const eventIn = (line: string) => parseJson(line) as unknown as SentEvent<T>;
  while (!isClosed()) {
    // Initial events don't tell of deletions: what is not among them is gone.
    const missing = new Set(version === "" ? known.keys() : []);
    const forget = (key: string) => {
      const { object } = eventIn(known.get(key)!);
      known.delete(key);
      missing.delete(key);
      return object;
    };
    try {
      for await (const line of linesOf(await open(version))) {
        const { type, object } = eventIn(line);
        if (isClosed()) return;
        if (type === "ERROR") throw Object.assign(new Error(object.message), { code: object.code });
        // The initial events are in name order, not revision order; a bookmark ends them.
        if (version !== "" || type === "BOOKMARK") version = object.metadata.resourceVersion;
        if (type === "BOOKMARK") {
          for (const key of missing) yield { type: "DELETED", object: forget(key) };
          continue;
        }
        const key = `${object.metadata.namespace}/${object.metadata.name}`;
        const former = missing.has(key) ? forget(key) : undefined;
        if (former && former.metadata.uid !== object.metadata.uid) yield { type: "DELETED", object: former };
        if (type === "DELETED") known.delete(key);
        else known.set(key, line);
        yield { type, object };
      }
    } catch (error) {
      const { code } = error as { code?: unknown };
      if (isClosed()) return;
      if (code === GONE) version = "";
      else if (typeof code === "number" ? code < 500 && code !== TOO_MANY : code !== "ECONNRESET")
        throw error;
    }
    await pause(RETRY_MS);
  }
}
