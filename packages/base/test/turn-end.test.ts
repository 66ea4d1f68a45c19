import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { atTurnEnd, endTurn } from "../src/turn-end.ts";

test.serial("what is due runs once and in order, with what it asks for", async (t) => {
  const ran: string[] = [];
  atTurnEnd(() => {
    ran.push("barrier");
    atTurnEnd(() => ran.push("frame"));
  });
  atTurnEnd(() => ran.push("other"));
  t.is(ran.length, 0);
  endTurn();
  t.deepEqual(ran, ["barrier", "other", "frame"]);
  await nextTurn();
  t.is(ran.length, 3);
});

test.serial("it runs without a call of endTurn", async (t) => {
  let runs = 0;
  atTurnEnd(() => runs++);
  await nextTurn();
  t.is(runs, 1);
});
