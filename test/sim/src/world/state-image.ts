/**
 * The applied state on a machine's disk, over the lives of its processes. As LevelDB without sync: batches
 * survive a crash in the order in which they were written, all of them up to some point and none behind it.
 */
import type { Random } from "@quorate/base";
import { MemoryOrderedStore, type StoreWrite } from "@quorate/mvcc";

interface Batch {
  readonly sequence: number;
  /** What takes it back. */
  readonly undo: readonly StoreWrite[];
}

/** One state. */
export class StateImage {
  readonly values = new MemoryOrderedStore();
  #batches: Batch[] = [];
  #sequence = 0;
  /** Batches up to here survive the end of the process. */
  #written = 0;
  /** Set where a bit has rotted: from then on nothing of it can be read. */
  isDamaged = false;

  /** Visible at once; the number tells `written` and `synced` how far they are. */
  apply(batch: readonly StoreWrite[]): number {
    const undo = batch.map(({ key }): StoreWrite => {
      const value = this.values.getSync(key);
      return value ? { type: "put", key, value } : { type: "del", key };
    });
    // A key that comes twice is taken back to what it was before the first time.
    undo.reverse();
    void this.values.write(batch);
    this.#batches.push({ sequence: ++this.#sequence, undo });
    return this.#sequence;
  }

  written(sequence: number): void {
    this.#written = Math.max(this.#written, sequence);
  }

  /** Survives a loss of power from now on. */
  synced(sequence: number): void {
    this.written(sequence);
    let count = 0;
    while (count < this.#batches.length && this.#batches[count]!.sequence <= sequence) count++;
    this.#batches.splice(0, count);
  }

  /** All that it holds, as a state that is durable. */
  async copy(): Promise<StateImage> {
    const copy = new StateImage();
    copy.isDamaged = this.isDamaged;
    for await (const page of this.values.pages({}))
      await copy.values.write(page.map(([key, value]) => ({ type: "put", key, value })));
    return copy;
  }

  /**
   * Loses one record or a run of them without an error, as LevelDB's iterator skips what it can't read. A
   * changed value fails its checksum instead, which is `isDamaged`. Resolves with the loss in words.
   */
  async loseRecords(random: Random): Promise<string> {
    const keys: Uint8Array[] = [];
    for await (const page of this.values.pages({})) keys.push(...page.map(([key]) => key));
    const first = random.int(Math.max(1, keys.length));
    const lost = keys.slice(first, first + (random.int(2) === 0 ? 1 : 1 + random.int(30)));
    this.synced(this.#sequence);
    await this.values.write(lost.map((key) => ({ type: "del", key })));
    return `${lost.length} of ${keys.length} records lost, from number ${first} on`;
  }

  /** Forgets a tail of batches that may be lost. */
  crash(random: Random, isPowerLost: boolean): void {
    const certain = isPowerLost
      ? 0
      : this.#batches.filter(({ sequence }) => sequence <= this.#written).length;
    const survivors = certain + random.int(this.#batches.length - certain + 1);
    for (const { undo } of this.#batches.splice(survivors).reverse()) void this.values.write(undo);
    // What a new process reads is on its way to the disk as before.
    this.#written = this.#sequence;
  }
}
