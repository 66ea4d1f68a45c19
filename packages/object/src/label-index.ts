/**
 * A long label selector, indexed by key: matching is linear in an object's labels, however many requirements
 * and values the selector has.
 *
 *   a in (x,y),a!=y,!b  ->  a: { isRequired, allowed: {x, y}, denied: {y} }, b: { allowed: {} }
 */

/** The operators of the string form. */
export type LabelOperator = "in" | "notin" | "=" | "==" | "!=" | "exists" | "!" | "gt" | "lt";

/** One term of a selector. */
export interface LabelRequirement {
  readonly key: string;
  readonly operator: LabelOperator;
  readonly values: readonly string[];
}

const INTEGER = /^([+-]?)0*([0-9]{1,19})$/;
const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);

/** The value of a decimal int64; undefined for any other string. */
export function int64Of(text: string): bigint | undefined {
  const match = INTEGER.exec(text);
  if (match === null) return undefined;
  const value = match[1] === "-" ? -BigInt(match[2]!) : BigInt(match[2]!);
  return value >= INT64_MIN && value <= INT64_MAX ? value : undefined;
}

/** The combined requirements on one key. */
class KeyRule {
  isRequired = false;
  /** Undefined: any value. */
  #allowed: ReadonlySet<string> | undefined;
  #denied: Set<string> | undefined;
  #above: bigint | undefined;
  #below: bigint | undefined;

  add({ operator, values }: LabelRequirement): void {
    if (operator === "notin" || operator === "!=") {
      this.#denied ??= new Set();
      for (const value of values) this.#denied.add(value);
    } else if (operator === "!") this.#allow([]);
    else {
      this.isRequired = true;
      if (operator === "gt" || operator === "lt") this.#limit(operator, int64Of(values[0] ?? ""));
      else if (operator !== "exists") this.#allow(values);
    }
  }

  accepts(value: string): boolean {
    if (this.#allowed?.has(value) === false || this.#denied?.has(value)) return false;
    if (this.#above === undefined && this.#below === undefined) return true;
    const number = int64Of(value);
    return (
      number !== undefined && number > (this.#above ?? number - 1n) && number < (this.#below ?? number + 1n)
    );
  }

  #allow(values: readonly string[]): void {
    this.#allowed = new Set(values.filter((value) => this.#allowed?.has(value) ?? true));
  }

  #limit(operator: "gt" | "lt", limit: bigint | undefined): void {
    if (limit === undefined) this.#allow([]);
    else if (operator === "gt") this.#above = limit < (this.#above ?? limit) ? this.#above : limit;
    else this.#below = limit > (this.#below ?? limit) ? this.#below : limit;
  }
}

/** Matches as its requirements do one after the other. */
export class LabelIndex {
  readonly #rules = new Map<string, KeyRule>();
  #requiredKeys = 0;

  constructor(requirements: readonly LabelRequirement[]) {
    for (const requirement of requirements) {
      const rule = this.#rules.get(requirement.key) ?? new KeyRule();
      this.#rules.set(requirement.key, rule);
      rule.add(requirement);
    }
    for (const rule of this.#rules.values()) if (rule.isRequired) this.#requiredKeys++;
  }

  matches(labels: Readonly<Record<string, string>>): boolean {
    let found = 0;
    for (const key of Object.keys(labels)) {
      const rule = this.#rules.get(key);
      if (rule === undefined) continue;
      if (!rule.accepts(labels[key]!)) return false;
      if (rule.isRequired) found++;
    }
    return found === this.#requiredKeys;
  }
}
