/**
 * A few hundred adjacent keys in order, each with its row, in one block of memory, with prefix compression.
 * Keys are passed as latin1 strings.
 *
 *   /pods/a, /pods/bc, /pods/d   ->   prefix "/pods/"   bytes "abcd"   starts [0, 1, 3, 4]
 */
import { bytesOf, textOf } from "./byte-text.ts";

/** Bound: what an insert moves. */
const KEYS_MAX = 512;
const BYTES_MAX = 64 * 1024;
/** Bound: what each key grows by where a new one shares less with them. */
const PREFIX_BYTES_MAX = 256;
const GROWTH = 1.5;
const SPARE_KEYS = 8;
const NO_NUMBERS = new Uint32Array(1);
const NO_BYTES = Buffer.alloc(0);

/** The length of the common prefix. */
export function sharedLength(a: string, b: string): number {
  const most = Math.min(a.length, b.length);
  let length = 0;
  while (length < most && a.charCodeAt(length) === b.charCodeAt(length)) length++;
  return length;
}

/** The first characters, as a flat string: a slice would keep the whole alive, and compares slowly. */
export function headOf(text: string, length: number): string {
  return textOf(bytesOf(text.slice(0, length)));
}

/** One run of keys. */
export class KeyLeaf {
  readonly id: number;
  size = 0;
  /** How many of its keys exist now, and a revision since which none was created or deleted. */
  live = 0;
  liveSince = 0;
  /** A revision since which none of them was written. */
  writtenAt = 0;
  #prefix = "";
  #rows = NO_NUMBERS.subarray(1);
  #starts = NO_NUMBERS;
  #bytes = NO_BYTES;

  constructor(id: number) {
    this.id = id;
  }

  /** Whether it is time to `split`. */
  get isOverfull(): boolean {
    return this.size > KEYS_MAX || (this.size > 1 && this.#starts[this.size]! > BYTES_MAX);
  }

  /** A key was created (1) or deleted (-1) at `revision`. */
  changeLive(by: number, revision: number): void {
    this.live += by;
    this.liveSince = Math.max(this.liveSince, revision);
  }

  rowAt(place: number): number {
    return this.#rows[place]!;
  }

  /** The row must be one of this leaf. */
  placeOfRow(row: number): number {
    return this.#rows.indexOf(row);
  }

  keyAt(place: number): string {
    return this.#prefix + this.#bytes.toString("latin1", this.#starts[place], this.#starts[place + 1]);
  }

  keyLengthAt(place: number): number {
    return this.#prefix.length + this.#starts[place + 1]! - this.#starts[place]!;
  }

  /** The key's place; where it is absent, `~place` of where it would be. */
  search(key: string): number {
    const skipped = this.#prefix.length;
    if (!key.startsWith(this.#prefix)) return key < this.#prefix ? ~0 : ~this.size;
    const starts = this.#starts;
    const bytes = this.#bytes;
    const length = key.length - skipped;
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high) >> 1;
      const start = starts[middle]!;
      const own = starts[middle + 1]! - start;
      const both = Math.min(own, length);
      let at = 0;
      while (at < both && bytes[start + at] === key.charCodeAt(skipped + at)) at++;
      const order = at < both ? bytes[start + at]! - key.charCodeAt(skipped + at) : own - length;
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return ~low;
  }

  /** How many of its keys are less than `key`. */
  countBelow(key: string): number {
    const found = this.search(key);
    return found < 0 ? ~found : found;
  }

  /** Adds a key that is absent, at the place that `search` returned. */
  insert(place: number, key: string, row: number): void {
    const { size } = this;
    // One between two others shares what these do.
    if ((place === 0 || place === size) && !key.startsWith(this.#prefix))
      this.#fill(this, 0, size, headOf(key, sharedLength(key, this.#prefix)));
    const skipped = this.#prefix.length;
    const length = key.length - skipped;
    const used = this.#starts[size]!;
    if (size === this.#rows.length || used + length > this.#bytes.length) this.#grow(used + length);
    const starts = this.#starts;
    const bytes = this.#bytes;
    const start = starts[place]!;
    if (place < size) {
      bytes.copyWithin(start + length, start, used);
      this.#rows.copyWithin(place + 1, place, size);
    }
    for (let at = size; at >= place; at--) starts[at + 1] = starts[at]! + length;
    for (let at = 0; at < length; at++) bytes[start + at] = key.charCodeAt(skipped + at);
    this.#rows[place] = row;
    this.size++;
  }

  remove(place: number): void {
    const starts = this.#starts;
    const length = starts[place + 1]! - starts[place]!;
    this.#bytes.copyWithin(starts[place]!, starts[place + 1]!, starts[this.size]);
    this.#rows.copyWithin(place, place + 1, this.size);
    for (let at = place + 1; at < this.size; at++) starts[at] = starts[at + 1]! - length;
    this.size--;
    if (4 * (this.size + SPARE_KEYS) < this.#rows.length) this.#fill(this, 0, this.size, this.#prefix);
  }

  /** Moves the keys from `place` on into an empty leaf. */
  split(place: number, into: KeyLeaf): void {
    into.#fill(this, place, this.size, this.#prefixOf(place, this.size));
    this.#fill(this, 0, place, this.#prefixOf(0, place));
  }

  #prefixOf(start: number, end: number): string {
    // A single key says nothing of what its neighbours will share.
    if (end - start === 1) return this.#prefix;
    const first = this.keyAt(start);
    return headOf(first, Math.min(PREFIX_BYTES_MAX, sharedLength(first, this.keyAt(end - 1))));
  }

  #grow(bytesNeeded: number): void {
    const rows = this.#rows.subarray(0, this.size);
    const starts = this.#starts.subarray(0, this.size + 1);
    const bytes = this.#bytes.subarray(0, starts[this.size]);
    const keys = Math.max(this.size + 1, Math.min(KEYS_MAX + 1, Math.ceil(this.size * GROWTH) + SPARE_KEYS));
    const spareBytes = Math.min(BYTES_MAX, Math.ceil(bytesNeeded / (this.size + 1)) * (keys - this.size));
    this.#allocate(keys, bytesNeeded + spareBytes);
    this.#rows.set(rows);
    this.#starts.set(starts);
    this.#bytes.set(bytes);
  }

  /** Holds the keys [start, end) of `source`, which may be this leaf, under a prefix that they all have. */
  #fill(source: KeyLeaf, start: number, end: number, prefix: string): void {
    const rows = source.#rows;
    const starts = source.#starts;
    const bytes = source.#bytes;
    const regained = source.#prefix.slice(prefix.length);
    const cut = Math.max(0, prefix.length - source.#prefix.length);
    this.size = end - start;
    this.#prefix = prefix;
    this.#allocate(this.size, starts[end]! - starts[start]! + this.size * (regained.length - cut));
    this.#rows.set(rows.subarray(start, end));
    const target = this.#bytes;
    let used = 0;
    for (let place = start; place < end; place++) {
      for (let at = 0; at < regained.length; at++) target[used++] = regained.charCodeAt(at);
      for (let at = starts[place]! + cut; at < starts[place + 1]!; at++) target[used++] = bytes[at]!;
      this.#starts[place - start + 1] = used;
    }
  }

  #allocate(keys: number, bytes: number): void {
    const block = new ArrayBuffer(8 * keys + 4 + bytes);
    this.#rows = new Uint32Array(block, 0, keys);
    this.#starts = new Uint32Array(block, 4 * keys, keys + 1);
    this.#bytes = Buffer.from(block, 8 * keys + 4, bytes);
  }
}
