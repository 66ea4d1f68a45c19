/**
 * A slab allocator for small, long-lived buffers, three times cheaper than an allocation each. A slab lives
 * as long as any slice of it, so buffers with similar lifetimes get their own pool: they would otherwise
 * retain the slabs of Node's pool, which `Buffer.allocUnsafe` and `Buffer.from` share, with all the
 * short-lived buffers in them.
 */
const SLAB_BYTES = 16 << 10;
/** Larger pieces get memory of their own. */
const PIECE_BYTES_MAX = SLAB_BYTES >> 2;

/** Hands out uninitialised buffers. */
export class BytePool {
  #slab = Buffer.alloc(0);
  #at = 0;

  allocate(bytes: number): Buffer {
    if (bytes > PIECE_BYTES_MAX) return Buffer.allocUnsafeSlow(bytes);
    if (this.#at + bytes > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
      this.#at = 0;
    }
    const piece = this.#slab.subarray(this.#at, this.#at + bytes);
    // Aligned, as an allocation would be.
    this.#at = (this.#at + bytes + 7) & ~7;
    return piece;
  }

  /** As `copy`, of bytes that the caller owns: they are not copied if they have their memory to themselves. */
  keep(bytes: Buffer): Buffer {
    return bytes.length > PIECE_BYTES_MAX && bytes.length === bytes.buffer.byteLength
      ? bytes
      : this.copy(bytes);
  }

  /** A copy that keeps nothing else alive. */
  copy(bytes: Buffer): Buffer {
    const copy = this.allocate(bytes.length);
    copy.set(bytes);
    return copy;
  }
}
