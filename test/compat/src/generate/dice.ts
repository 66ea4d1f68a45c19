/** Seeded choices. Each topic has its own sequence, so that adding a kind leaves the others' cases alone. */
import { hash } from "node:crypto";
import { type Random, seededRandom } from "@quorate/base";

/** Random choices that a seed and a topic reproduce. */
export class Dice {
  readonly #random: Random;

  constructor(seed: number, topic: string) {
    this.#random = seededRandom(hash("sha256", `${seed} ${topic}`, "buffer").readUInt32LE());
  }

  /** An integer in [0, end). */
  int(end: number): number {
    return this.#random.int(end);
  }

  /** True with this probability. */
  chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.int(items.length)]!;
  }

  /** An item, with a probability in proportion to its weight. */
  weighted<Item>(items: readonly Item[], weightOf: (item: Item) => number): Item {
    let left = this.#random.next() * items.reduce((sum, item) => sum + weightOf(item), 0);
    for (const item of items) {
      left -= weightOf(item);
      if (left < 0) return item;
    }
    return items.at(-1)!;
  }
}
