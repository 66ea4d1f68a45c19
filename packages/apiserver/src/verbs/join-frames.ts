/**
 * The frames of a batch of events as one buffer. Watchers of the same objects that are woken together get the
 * same frames: they share the buffer.
 */

/** A smaller buffer is a slice of Node's pool. */
const POOLED_BYTES = Buffer.poolSize / 2;

interface Batch {
  readonly frames: readonly Buffer[];
  joined?: Buffer;
}

/** Only the last batch is cached: the watchers that share it run consecutively. */
let last: Batch = { frames: [] };

/**
 * Whether the buffer would be small, or is for more than one watcher. Watchers that have fallen behind each
 * have other batches, and a large buffer for each would keep V8 collecting the whole heap.
 */
export function isCheapToJoin(frames: readonly Buffer[], length: number): boolean {
  if (length < POOLED_BYTES) return true;
  const previous = last;
  return batchOf(frames) === previous;
}

/** `length` is the sum over all frames. The buffer is shared: it must not be changed. */
export function joinFrames(frames: readonly Buffer[], length: number): Buffer {
  const batch = batchOf(frames);
  batch.joined ??= Buffer.concat(frames, length);
  return batch.joined;
}

function batchOf(frames: readonly Buffer[]): Batch {
  if (!isSame(frames, last.frames)) last = { frames: [...frames] };
  return last;
}

function isSame(frames: readonly Buffer[], others: readonly Buffer[]): boolean {
  if (frames.length !== others.length) return false;
  for (let i = 0; i < frames.length; i++) if (frames[i] !== others[i]) return false;
  return true;
}
