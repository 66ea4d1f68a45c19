/**
 * Type assignability and the unification of type parameters. Bindings are in one map with an undo log, so
 * that a failed attempt leaves nothing behind.
 */
import { DYN, Type } from "./type.ts";

/**
 * Bound: steps that all comparisons for one expression may take together; the longest real ones need
 * hundreds.
 */
const STEPS_MAX = 1_000_000;

/** Types too complex to compare in reasonable time. */
export class TypeComplexityError extends Error {}

/** The bindings of one expression's type parameters. */
export class TypeBindings {
  readonly #bound = new Map<string, Type>();
  #journal: [string, Type | undefined][] = [];
  #count = 0;
  #steps = 0;

  /** A fresh type parameter. */
  fresh(make: (name: string) => Type): Type {
    return make(`_var${this.#count++}`);
  }

  /** Binds a type parameter. */
  bind(open: Type, type: Type): void {
    this.#bound.set(open.name, type);
  }

  /** Whether `given` is assignable to `wanted`; records the resulting bindings. */
  isAssignable(wanted: Type, given: Type): boolean {
    return this.areAssignable([wanted], [given]);
  }

  areAssignable(wanted: readonly Type[], given: readonly Type[]): boolean {
    this.#journal = [];
    if (this.#areAssignable(wanted, given)) return true;
    for (const [name, before] of this.#journal.reverse()) {
      if (before) this.#bound.set(name, before);
      else this.#bound.delete(name);
    }
    return false;
  }

  /** Substitutes all bound type parameters, and `dyn` for the rest if `isFinal`. */
  resolve(type: Type, isFinal = false): Type {
    return type.isOpen ? this.#resolve(type, isFinal, new Map()) : type;
  }

  #resolve(type: Type, isFinal: boolean, known: Map<Type, Type>): Type {
    if (!type.isOpen) return type;
    let resolved = known.get(type);
    if (resolved) return resolved;
    this.#step();
    if (type.kind === "parameter") {
      const bound = this.#bound.get(type.name);
      resolved = bound ? this.#resolve(bound, isFinal, known) : isFinal ? DYN : type;
    } else {
      const parts = type.parameters.map((part) => this.#resolve(part, isFinal, known));
      resolved = Type.of(type.kind, type.name, parts);
    }
    known.set(type, resolved);
    return resolved;
  }

  #step(): void {
    if (++this.#steps > STEPS_MAX) throw new TypeComplexityError();
  }

  #areAssignable(wanted: readonly Type[], given: readonly Type[]): boolean {
    return wanted.length === given.length && wanted.every((type, at) => this.#isAssignable(type, given[at]!));
  }

  #isAssignable(a: Type, b: Type): boolean {
    if (a === b && !a.isOpen) return true;
    this.#step();
    if (b.kind === "parameter") {
      const outcome = this.#bind(a, b);
      if (outcome !== "unbindable") return outcome === "fits";
    }
    if (a.kind === "parameter") return this.#bind(b, a) === "fits";
    if (isAnything(a) || isAnything(b)) return true;
    if (a.kind === "null") return isNullable(b);
    if (b.kind === "null") return isNullable(a);
    if (a.kind !== b.kind) return false;
    if (a.kind === "type") return true;
    if (a.parameters.length === 0) return a.is(b);
    return a.name === b.name && this.#areAssignable(a.parameters, b.parameters);
  }

  /** Binds `open` to `type`, or to the more general of the two if it is already bound. */
  #bind(type: Type, open: Type): "fits" | "differs" | "unbindable" {
    if (type.is(open)) return "fits";
    const bound = this.#bound.get(open.name);
    if (bound) {
      if (type.is(bound)) return "fits";
      if (!this.#isAssignable(type, bound)) return "differs";
      const covering = mostGeneral(type, bound);
      if (!this.#refersTo(covering, open)) this.#set(open.name, covering);
      return "fits";
    }
    if (this.#refersTo(type, open)) return "unbindable";
    this.#set(open.name, type);
    return "fits";
  }

  #set(name: string, type: Type): void {
    this.#journal.push([name, this.#bound.get(name)]);
    this.#bound.set(name, type);
  }

  #refersTo(type: Type, open: Type): boolean {
    if (type.is(open)) return true;
    if (!type.isOpen) return false;
    this.#step();
    if (type.kind === "parameter") {
      const bound = this.#bound.get(type.name);
      return bound !== undefined && this.#refersTo(bound, open);
    }
    return type.parameters.some((part) => this.#refersTo(part, open));
  }
}

function isAnything(type: Type): boolean {
  return type.kind === "dyn" || type.kind === "any" || type.kind === "error";
}

function isNullable(type: Type): boolean {
  return ["null", "opaque", "struct", "any", "duration", "timestamp"].includes(type.kind);
}

/** The more general of two compatible types. */
export function mostGeneral(a: Type, b: Type): Type {
  return saysNoMore(a, b) ? a : b;
}

function saysNoMore(a: Type, b: Type): boolean {
  if (a === b) return true;
  if (a.kind === "dyn" || a.kind === "any" || a.kind === "parameter") return true;
  if (b.kind === "dyn" || b.kind === "any" || b.kind === "parameter") return false;
  if (a.kind !== b.kind) return false;
  if (a.kind === "type") return true;
  if (a.parameters.length === 0) return a.is(b);
  return (
    a.name === b.name &&
    a.parameters.length === b.parameters.length &&
    a.parameters.every((part, at) => saysNoMore(part, b.parameters[at]!))
  );
}
