import test from "ava";
import { PolicyPace } from "../src/policy/policy-pace.ts";

test("a burst of requests is spread over turns of the event loop, in order", async (t) => {
  let [ms, turn] = [0, 0];
  const clock = { now: () => ms };
  const count = () => {
    turn++;
    counting = setImmediate(count);
  };
  let counting = setImmediate(count);
  const turns: number[] = [];
  const order: number[] = [];
  const evaluate = async (id: number) => {
    const pause = new PolicyPace(clock).before(ms);
    if (pause) await pause;
    ms += 20;
    turns.push(turn);
    order.push(id);
  };
  const ids = [0, 1, 2, 3, 4, 5, 6, 7];
  await Promise.all(ids.map(evaluate));
  clearImmediate(counting);
  t.deepEqual(turns, [0, 0, 0, 1, 1, 1, 2, 2]);
  t.deepEqual(order, ids);
});
