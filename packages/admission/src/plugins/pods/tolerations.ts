/** Finds tolerations that are supersets of others, and merges lists of them. */
import { hasField, type JsonObject, JsonSet, jsonEqual, numberIn, stringIn } from "@quorate/object";

/** Whether whatever `one` tolerates is tolerated by `all`. */
export function covers(all: JsonObject, one: JsonObject): boolean {
  if (jsonEqual(all, one)) return true;
  const [key, effect, operator] = ["key", "effect", "operator"].map((name) => stringIn(all, name));
  const isAnyKey = key === "" && operator === "Exists";
  if (stringIn(one, "key") !== key && !isAnyKey) return false;
  if (stringIn(one, "effect") !== effect && effect !== "") return false;
  if (effect === "NoExecute" && hasField(all, "tolerationSeconds")) {
    if (!hasField(one, "tolerationSeconds")) return false;
    if (numberIn(one, "tolerationSeconds") > numberIn(all, "tolerationSeconds")) return false;
  }
  if (operator === "Exists") return true;
  if (operator !== "" && operator !== "Equal") return false;
  return stringIn(one, "operator") === "Equal" && stringIn(one, "value") === stringIn(all, "value");
}

/** Tolerations, arranged so that the few that may cover another one are found without a search. */
export class TolerationIndex {
  /**
   * Of tolerations that differ in their seconds alone, the two longest that are not equal: the second is for
   * lookups that exclude the first.
   */
  readonly #longest = new Map<string, JsonObject[]>();

  constructor(tolerations: readonly JsonObject[] = []) {
    for (const toleration of tolerations) this.add(toleration);
  }

  add(toleration: JsonObject): void {
    const [key, effect] = [stringIn(toleration, "key"), stringIn(toleration, "effect")];
    const operator = stringIn(toleration, "operator") || "Equal";
    if (operator !== "Exists" && operator !== "Equal") return;
    const group = groupOf(key, effect, operator, operator === "Equal" ? stringIn(toleration, "value") : "");
    const others = this.#longest.get(group) ?? [];
    if (others.some((other) => jsonEqual(other, toleration))) return;
    const longestFirst = [...others, toleration].sort((a, b) => secondsOf(b) - secondsOf(a));
    this.#longest.set(group, longestFirst.slice(0, 2));
  }

  /** Whether one of them covers `one` without being equal to it. */
  hasWider(one: JsonObject): boolean {
    const [key, effect, value] = [stringIn(one, "key"), stringIn(one, "effect"), stringIn(one, "value")];
    const groups = [effect, ""].flatMap((covered) => [
      groupOf("", covered, "Exists"),
      groupOf(key, covered, "Exists"),
      groupOf(key, covered, "Equal", value),
    ]);
    const candidates = groups.flatMap((group) => this.#longest.get(group) ?? []);
    return candidates.some((other) => !jsonEqual(other, one) && covers(other, one));
  }
}

function groupOf(key: string, effect: string, operator: string, value = ""): string {
  return `${key.length} ${effect.length} ${operator} ${key}${effect}${value}`;
}

function secondsOf(toleration: JsonObject): number {
  const isLimited = toleration.effect === "NoExecute" && hasField(toleration, "tolerationSeconds");
  return isLimited ? numberIn(toleration, "tolerationSeconds") : Number.MAX_VALUE;
}

/** Both lists, without tolerations that another one covers. */
export function mergeTolerations(first: readonly JsonObject[], second: readonly JsonObject[]): JsonObject[] {
  const later = new TolerationIndex();
  const uncovered = [...first, ...second].reverse().filter((one) => {
    const isCovered = later.hasWider(one);
    later.add(one);
    return !isCovered;
  });
  const earlier = new TolerationIndex();
  const seen = new JsonSet();
  return uncovered.reverse().filter((one) => {
    if (!seen.add(one) || earlier.hasWider(one)) return false;
    earlier.add(one);
    return true;
  });
}
