/** Reinvocation of mutating plugins for one write: a second round if a plugin requests it, never a third. */
import type { AdmissionPlugin, MutationRounds } from "./admission.ts";

/** One per write; the chain advances it. */
export class ReinvocationRounds implements MutationRounds {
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

  /** Begins the second round; false if none was requested, or it has run. */
  next(): boolean {
    if (!this.#isRepeated || this.round > 0) return false;
    this.round = 1;
    return true;
  }
}
