import { EventEmitter } from "node:events";
import test from "ava";
import { untilDrained } from "../src/until-drained.ts";

test("a wait ends at drain or close, and leaves no listener", async (t) => {
  const stream = new EventEmitter();
  for (const event of ["drain", "close"]) {
    const waiting = untilDrained(stream, stream);
    stream.emit(event);
    await waiting;
    t.deepEqual(stream.eventNames(), []);
  }
});
