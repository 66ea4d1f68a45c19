import test from "ava";
import { bytesOf, textOf } from "../src/byte-text.ts";

test("Buffer's undocumented latin1Slice gives one character for each byte of a view", (t) => {
  const view = Uint8Array.from({ length: 258 }, (_, i) => i - 1).subarray(1, 257);
  t.is(textOf(view), String.fromCharCode(...view));
  t.deepEqual([...bytesOf(textOf(view))], [...view]);
});
