/**
 * Keeps the objects of a large watch cache as deltas against a neighbour in key order, which mostly comes
 * from the same template. A small cache keeps its objects whole, and so does a large one its newest, which
 * watchers are about to read and controllers to change. Those from before it was large follow, a few with
 * each write.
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
/** Bound: objects from before the cache was large that are compressed at a time. */
const SWEEP = { objects: 64, everyWrites: 16 } as const;
/**
 * In key order, a base is given up once its deltas are this many times its size. One that is barely similar
 * enough would otherwise serve all that follow, with deltas that are several times as large and as slow.
 */
const DELTAS_PER_BASE = 4;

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
  /** The base of the last object that was compressed in key order, and the bytes of its deltas. */
  #run: { readonly base: Buffer; deltaBytes: number } | undefined;
  /** Where objects from before the cache was large may begin; undefined once all are compressed. */
  #unsweptKey: string | undefined = "";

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
    this.#compressInOrder(object);
    this.#unsweptKey = "";
    return object;
  }

  /** An object was written. `totalBytes`: of all in the tree. */
  written(object: CachedObject, tree: ObjectTree, totalBytes: number): void {
    if (totalBytes <= this.#largeBytes) {
      this.#unsweptKey = "";
      return;
    }
    if (!fitsDelta(object.bytes)) return;
    if (this.#writes % SWEEP.everyWrites === 0) this.#sweep(tree);
    const slot = this.#writes++ % NEWEST_OBJECTS;
    const oldest = this.#newest[slot];
    this.#newest[slot] = object;
    // Safety: another server's value has a new length once it has been read.
    if (oldest === undefined || !fitsDelta(oldest.bytes)) return;
    const { key } = oldest;
    if (tree.get(key) !== oldest) return;
    const near = tree.findNear(key, NEIGHBOURS_MAX, hasBase)?.base;
    oldest.compress(this.#deltaEncoder, [near, this.#lastBase === near ? undefined : this.#lastBase]);
    this.#lastBase = oldest.base ?? this.#lastBase;
  }

  get #deltaEncoder(): DeltaEncoder {
    this.#encoder ??= new DeltaEncoder();
    return this.#encoder;
  }

  #sweep(tree: ObjectTree): void {
    const start = this.#unsweptKey;
    if (start === undefined) return;
    this.#unsweptKey = undefined;
    let left: number = SWEEP.objects;
    tree.visit(start, undefined, (key, object) => {
      if (left-- > 0) this.#compressInOrder(object);
      else this.#unsweptKey = key;
      return left >= 0;
    });
  }

  #compressInOrder(object: CachedObject): void {
    if (hasBase(object) || !fitsDelta(object.bytes)) return;
    const run = this.#run;
    const isUsable = run !== undefined && run.deltaBytes < DELTAS_PER_BASE * run.base.length;
    const deltaBytes = object.compress(this.#deltaEncoder, isUsable ? [run.base] : []);
    const { base } = object;
    if (run && base === run.base) run.deltaBytes += deltaBytes;
    else if (base) this.#run = { base, deltaBytes };
  }
}
