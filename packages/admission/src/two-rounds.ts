/** The rounds of mutating plugins for one write: a second one where a plugin asks for it, never a third. */
import type { AdmissionPlugin, MutationRounds } from "./admission.ts";

/** Made for each write; the chain moves it on. */
export class TwoRounds implements MutationRounds {
  round = 0;
  #isRepeated = false;
  #memories: Map<AdmissionPlugin, unknown> | undefined;

  repeat(): void {
    this.#isRepeated = true;
  }

  memoryOf<Memory>(plugin: AdmissionPlugin, make: () => Memory): Memory {
    this.#memories ??= new Map();
    let memory = this.#memories.get(plugin) as Memory | undefined;
    if (memory === undefined) {
      memory = make();
      this.#memories.set(plugin, memory);
    }
    return memory;
  }

  /** Begins the second round; false where nobody asked for one, or where it is over. */
  next(): boolean {
    if (!this.#isRepeated || this.round > 0) return false;
    this.round = 1;
    return true;
  }
}
