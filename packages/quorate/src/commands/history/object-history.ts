/**
 * The versions of one object that the store still has, newest first. Each is read at the revision just before
 * the next version. A deleted object is searched for backwards from the current revision.
 */
import { CodedError, hasCode } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { fieldOf, type JsonObject, objectIn, parseJson, stringIn } from "@quorate/object";

/** The API paths of an object and of its resource. */
export interface ObjectPlace {
  readonly path: string;
  readonly collection: string;
}

/** One state; the next one in time came with the revision `until`. */
export interface ObjectState {
  readonly revision: number;
  readonly object: JsonObject;
  /** The object was deleted after it. */
  readonly isLast: boolean;
}

/** How a history ended. */
export interface HistoryEnd {
  /** The first state created the object; else older ones are compacted away, or were not requested. */
  readonly isComplete: boolean;
}

const NOT_FOUND = 404;
/** Bound: how long the past is searched; a watch does not say when it has reached the present. */
const SEARCH_SECONDS = 2;
const GONE = 410;

/**
 * Gives at most `limit` states; returns how it ended. Rejects with NO_HISTORY where there is no trace of
 * it.
 */
export async function* historyOf(
  client: ApiClient,
  place: ObjectPlace,
  limit: number,
  signal: AbortSignal,
): AsyncGenerator<ObjectState, HistoryEnd> {
  let state = await stateAt(client, place, undefined, signal);
  let isLast = false;
  if (state === undefined || state === "gone") {
    state = await lastState(client, place, signal);
    isLast = true;
  }
  for (let count = 0; ; count++) {
    if (count === limit) return { isComplete: false };
    const revision = revisionOf(state);
    yield { revision, object: state, isLast };
    isLast = false;
    const before = await stateAt(client, place, revision - 1, signal);
    if (before === undefined || before === "gone") return { isComplete: before === undefined };
    state = before;
  }
}

function revisionOf(object: JsonObject): number {
  return Number(stringIn(fieldOf(object, "metadata"), "resourceVersion"));
}

/** undefined: the object did not exist; `gone`: that revision is compacted. */
async function stateAt(
  client: ApiClient,
  { path }: ObjectPlace,
  revision: number | undefined,
  signal: AbortSignal,
): Promise<JsonObject | undefined | "gone"> {
  if (revision !== undefined && revision < 1) return undefined;
  try {
    return await client.get(revision === undefined ? path : `${path}?asOf=${revision}`, signal);
  } catch (error) {
    const status = hasCode(error, "API_REFUSED") && error.details?.["status"];
    if (status === NOT_FOUND) return undefined;
    if (status === GONE) return "gone";
    throw error;
  }
}

/** The first revision that can be read, between one that can't and one that can. */
export async function oldestKept(
  client: ApiClient,
  place: ObjectPlace,
  [gone, kept]: [number, number],
  signal: AbortSignal,
): Promise<number> {
  while (kept - gone > 1) {
    const middle = Math.floor((kept + gone) / 2);
    if ((await stateAt(client, place, middle, signal)) === "gone") gone = middle;
    else kept = middle;
  }
  return kept;
}

/** A short-lived object can fall between the probes; a watch from an old revision reports its deletion. */
async function lastSince(
  client: ApiClient,
  place: ObjectPlace,
  revision: number,
  signal: AbortSignal,
): Promise<JsonObject> {
  const name = place.path.split("/").pop();
  const query = `watch=1&timeoutSeconds=${SEARCH_SECONDS}&fieldSelector=metadata.name=${name}`;
  const { text } = await client.request(
    { path: `${place.collection}?${query}&resourceVersion=${revision}` },
    signal,
  );
  const end = text.split("\n").findLast((line) => line.startsWith('{"type":"DELETED"'));
  const state =
    end && (await stateAt(client, place, revisionOf(objectIn(parseJson(end), "object")) - 1, signal));
  if (state && state !== "gone") return state;
  const why = "there is none, and a search of the history that the store keeps found no trace of one";
  throw new CodedError("NO_HISTORY", `${name}: ${why}`);
}

/** The last state of a deleted object: an exponential search backwards, then a binary search. */
async function lastState(client: ApiClient, place: ObjectPlace, signal: AbortSignal): Promise<JsonObject> {
  let absentAt = revisionOf(await client.get(`${place.collection}?limit=1`, signal));
  let found: JsonObject | undefined;
  for (let step = 1; found === undefined; step *= 2) {
    const state = await stateAt(client, place, absentAt - step, signal);
    if (state === "gone" || absentAt - step < 1) {
      const oldest = await oldestKept(client, place, [Math.max(0, absentAt - step), absentAt], signal);
      return lastSince(client, place, oldest, signal);
    }
    if (state === undefined) absentAt -= step;
    else found = state;
  }
  let presentAt = revisionOf(found);
  while (absentAt - presentAt > 1) {
    const middle = Math.floor((absentAt + presentAt) / 2);
    const state = await stateAt(client, place, middle, signal);
    if (state === undefined || state === "gone") {
      absentAt = middle;
      continue;
    }
    found = state;
    presentAt = middle;
  }
  return found;
}
