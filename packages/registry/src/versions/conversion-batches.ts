/**
 * Groups the stored objects that a conversion webhook has to convert into calls. Lists and watches that need
 * the same objects at the same time share a call, so the webhook's load does not grow with their number.
 */
import type { CachedObject } from "../cache/cached-object.ts";

/**
 * Compat: kube-apiserver sends stored objects one at a time, so webhooks run with their framework's limit
 * for a request body, which may be 100 kB. A larger object is sent alone.
 */
const BATCH_BYTES_MAX = 64 * 1024;
/** Bound: a webhook that is slow for each object has to finish a call within its timeout. */
const BATCH_OBJECTS_MAX = 64;
/** Bound: calls in flight for one list or watch. */
const CALLS_MAX = 8;

/** One call of the webhook; the results are in the order of the objects. */
type ConvertBatch = (objects: readonly CachedObject[]) => Promise<readonly CachedObject[]>;

interface Call {
  readonly objects: readonly CachedObject[];
  readonly converted: Promise<readonly CachedObject[]>;
}

function* batchesOf(objects: Iterable<CachedObject>): Generator<readonly CachedObject[]> {
  let batch: CachedObject[] = [];
  let bytes = 0;
  for (const object of objects) {
    const { length } = object.peekJson();
    if (batch.length === BATCH_OBJECTS_MAX || (batch.length > 0 && bytes + length > BATCH_BYTES_MAX)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(object);
    bytes += length;
  }
  if (batch.length > 0) yield batch;
}

/** Runs `convert` for batches of the objects, several at a time. The first failure starts no further ones. */
export async function inBatches(
  objects: Iterable<CachedObject>,
  convert: (batch: readonly CachedObject[]) => Promise<void>,
): Promise<void> {
  // A loop that throws closes the generator for the others too.
  const batches = batchesOf(objects);
  const work = async (): Promise<void> => {
    for (const batch of batches) await convert(batch);
  };
  await Promise.all(Array.from({ length: CALLS_MAX }, work));
}

/** The calls in flight to one version of one CRD. */
export class PendingConversions {
  readonly #calls = new Map<CachedObject, Call>();

  /**
   * Converts `batch`, a part of `wanted`, and resolves with pairs of a stored and a converted object. A call
   * in flight is joined only if all its objects are wanted: another one may be what the webhook fails on.
   */
  async convert(
    batch: readonly CachedObject[],
    wanted: ReadonlySet<CachedObject>,
    convert: ConvertBatch,
  ): Promise<readonly (readonly [CachedObject, CachedObject])[]> {
    const pending = new Set(batch.flatMap((object) => this.#calls.get(object) ?? []));
    const calls = [...pending].filter(({ objects }) => objects.every((object) => wanted.has(object)));
    const joined = new Set(calls.flatMap(({ objects }) => objects));
    const rest = batch.filter((object) => !joined.has(object));
    if (rest.length > 0) calls.push(this.#start(rest, convert));
    const results = await Promise.all(calls.map(({ converted }) => converted));
    return calls.flatMap(({ objects }, at) =>
      objects.map((object, i) => [object, results[at]![i]!] as const),
    );
  }

  #start(objects: readonly CachedObject[], convert: ConvertBatch): Call {
    const converted = convert(objects).finally(() => {
      for (const object of objects) if (this.#calls.get(object) === call) this.#calls.delete(object);
    });
    const call: Call = { objects, converted };
    for (const object of objects) this.#calls.set(object, call);
    return call;
  }
}
