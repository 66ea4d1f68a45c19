/**
 * The rules that a user holds, indexed for the escalation check, which looks up every single permission of a
 * role: a search through all rules for each would take quadratic time.
 */
import { addToGroup } from "@quorate/object";
import { type PolicyRule, urlCovers } from "./policy-rule.ts";

const LISTS = ["resources", "resourceNames", "apiGroups", "verbs"] as const;
type List = (typeof LISTS)[number];
/** Stands for the resourceNames of a rule that has none, and so holds for every name. */
const ANY_NAME = null;
type Key = string | typeof ANY_NAME;
type HeldRule = Readonly<Record<List, ReadonlySet<Key>>> & { readonly urls: readonly string[] };

/** The entries of a held rule's list, any one of which covers `value`. */
function keysCovering(list: List, value: Key): Key[] {
  if (list === "resourceNames" || value === ANY_NAME) return [value, ANY_NAME];
  const slash = list === "resources" ? value.indexOf("/") : -1;
  return slash < 0 ? [value, "*"] : [value, "*", `*${value.slice(slash)}`];
}

function entriesOf(rule: PolicyRule, list: List): readonly Key[] {
  return list === "resourceNames" && rule.resourceNames.length === 0 ? [ANY_NAME] : rule[list];
}

/** Made for one check. */
export class HeldRules {
  /** Entries that were looked up so far, for the caller to bound. */
  comparisons = 0;
  readonly #byEntry = new Map(LISTS.map((list) => [list, new Map<Key, HeldRule[]>()]));

  constructor(rules: readonly PolicyRule[]) {
    for (const rule of rules) {
      const setOf = (list: List) => new Set(entriesOf(rule, list));
      const held: HeldRule = {
        resources: setOf("resources"),
        resourceNames: setOf("resourceNames"),
        apiGroups: setOf("apiGroups"),
        verbs: setOf("verbs"),
        urls: rule.nonResourceURLs,
      };
      for (const list of LISTS) for (const key of held[list]) addToGroup(this.#byEntry.get(list)!, key, held);
    }
  }

  /** Whether one rule holds all of `rule`; false too beyond `comparisonsMax` comparisons. */
  covers(rule: PolicyRule, comparisonsMax: number): boolean {
    const mayGoOn = () => ++this.comparisons <= comparisonsMax;
    const holds = (own: HeldRule) =>
      LISTS.every((list) =>
        entriesOf(rule, list).every(
          (value) => mayGoOn() && keysCovering(list, value).some((key) => own[list].has(key)),
        ),
      ) && rule.nonResourceURLs.every((path) => own.urls.some((url) => mayGoOn() && urlCovers(url, path)));
    return this.comparisons <= comparisonsMax && this.#candidates(rule).some((rules) => rules.some(holds));
  }

  /** The rules that cover the first entry of a list of `rule`: of the list for which they are fewest. */
  #candidates(rule: PolicyRule): readonly HeldRule[][] {
    let fewest: HeldRule[][] = [];
    let fewestCount = Number.POSITIVE_INFINITY;
    for (const list of LISTS) {
      const [first] = entriesOf(rule, list);
      if (first === undefined) continue;
      const found = keysCovering(list, first).map((key) => this.#byEntry.get(list)!.get(key) ?? []);
      const count = found.reduce((sum, rules) => sum + rules.length, 0);
      if (count < fewestCount) [fewest, fewestCount] = [found, count];
    }
    return fewest;
  }
}
