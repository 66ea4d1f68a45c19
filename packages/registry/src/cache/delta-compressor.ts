/**
 * Keeps the objects of a large watch cache as deltas against a neighbour in key order, which mostly comes
 * from the same template. A small cache keeps its objects whole, and so does a large one its newest, which
 * watchers are about to read and controllers to change.
 */
import { BytePool } from "@quorate/base";
import type { CachedObject } from "./cached-object.ts";
import { DeltaEncoder, fitsDelta } from "./delta.ts";
import type { ObjectTree } from "./object-tree.ts";

/** A resource whose objects have more bytes than this is large. */
const LARGE_BYTES = 128 << 20;
const NEWEST_OBJECTS = 1_024;
/** Bound: how far from an object a base is looked for. */
const NEIGHBOURS_MAX = 16;

const hasBase = (object: CachedObject): boolean => object.base !== undefined;

/** Lends one buffer to all objects that are compressed at once: as garbage they would cost many full GCs. */
class ScratchPool extends BytePool {
  readonly #scratch = Buffer.allocUnsafeSlow(1 << 16);
  readonly #kept = new BytePool();

  override allocate(bytes: number): Buffer {
    return fitsDelta(bytes) ? this.#scratch.subarray(0, bytes) : super.allocate(bytes);
  }

  /** Another server's value is not compressed. */
  override copy(bytes: Buffer): Buffer {
    return this.#kept.copy(bytes);
  }
}

/** The compressor of one watch cache. */
export class DeltaCompressor {
  readonly #largeBytes: number;
  readonly #newest: CachedObject[] = [];
  #writes = 0;
  #encoder: DeltaEncoder | undefined;
  #scratch: ScratchPool | undefined;
  #lastBase: Buffer | undefined;

  constructor(largeBytes = LARGE_BYTES) {
    this.#largeBytes = largeBytes;
  }

  /**
   * The next object in key order, as `make` builds it from a pool; undefined while the `loadedBytes` are few.
   */
  load(loadedBytes: number, make: (pool: BytePool) => CachedObject): CachedObject | undefined {
    if (loadedBytes <= this.#largeBytes) return undefined;
    this.#scratch ??= new ScratchPool();
    const object = make(this.#scratch);
    if (fitsDelta(object.bytes)) this.#compress(object, undefined);
    return object;
  }

  /** An object was written. `totalBytes`: of all in the tree. */
  written(object: CachedObject, tree: ObjectTree, totalBytes: number): void {
    if (totalBytes <= this.#largeBytes || !fitsDelta(object.bytes)) return;
    const slot = this.#writes++ % NEWEST_OBJECTS;
    const oldest = this.#newest[slot];
    this.#newest[slot] = object;
    // Safety: another server's value has a new length once it has been read.
    if (oldest === undefined || !fitsDelta(oldest.bytes)) return;
    const { key } = oldest;
    if (tree.get(key) === oldest) this.#compress(oldest, tree.findNear(key, NEIGHBOURS_MAX, hasBase)?.base);
  }

  #compress(object: CachedObject, near: Buffer | undefined): void {
    this.#encoder ??= new DeltaEncoder();
    const last = this.#lastBase === near ? undefined : this.#lastBase;
    object.compress(this.#encoder, [near, last]);
    this.#lastBase = object.base ?? this.#lastBase;
  }
}
