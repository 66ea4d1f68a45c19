/** Which tolerations say all that others say. */
import { hasField, type JsonObject, jsonEqual, numberIn, stringIn } from "@quorate/object";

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

/** Both lists without what another toleration says as well. */
export function mergeTolerations(first: readonly JsonObject[], second: readonly JsonObject[]): JsonObject[] {
  const all = [...first, ...second];
  const merged: JsonObject[] = [];
  all.forEach((one, index) => {
    if (merged.some((other) => covers(other, one))) return;
    if (all.slice(index + 1).some((other) => !jsonEqual(one, other) && covers(other, one))) return;
    merged.push(one);
  });
  return merged;
}
