import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { TurnBudget } from "../src/kv/turn-budget.ts";

test("long pieces of work that are asked for together let others in between", async (t) => {
  const budget = new TurnBudget();
  const order: string[] = [];
  const long = () => {
    for (const end = performance.now() + 10; performance.now() < end; );
    order.push("long");
  };
  await Promise.all([nextTurn().then(() => order.push("other")), budget.spend(long), budget.spend(long)]);
  t.deepEqual(order, ["long", "other", "long"]);
});
