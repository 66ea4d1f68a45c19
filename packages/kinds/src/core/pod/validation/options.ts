/**
 * What the validation of one pod spec depends on besides the spec (Go's PodValidationOptions): feature gates,
 * and what the old object has and so may keep (ratcheting).
 */
import type { StrategyContext } from "@quorate/schema";
import type { PodSpec, PodTemplateSpec } from "@quorate/schema/api/core/v1";

export type Gates = StrategyContext["gates"];
type SpecTest = (spec: PodSpec) => boolean;

export class PodOptions {
  readonly gates: Gates;
  /** The pod or template before the update. */
  readonly old: PodTemplateSpec | undefined;
  #results: Map<SpecTest, boolean> | undefined;

  constructor(gates: Gates, old?: PodTemplateSpec) {
    this.gates = gates;
    this.old = old;
  }

  /**
   * Whether there is an old spec and it passes `test`. Rules of common fields call this only once they have
   * found a violation. Bound: each test runs once, if it is a function of its module.
   */
  oldHas(test: SpecTest): boolean {
    if (this.old === undefined) return false;
    this.#results ??= new Map();
    const result = this.#results.get(test) ?? test(this.old.spec);
    this.#results.set(test, result);
    return result;
  }
}
