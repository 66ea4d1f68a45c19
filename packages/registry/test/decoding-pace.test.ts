import test from "ava";
import { afterTimeSlice, beforeDecoding, type StoredObject } from "../src/index.ts";

const sized = (...sizes: number[]) => sizes.map((bytes) => ({ bytes }) as StoredObject);

test("after the time slice, large responses wait to be decoded, and small ones do not", async (t) => {
  while (afterTimeSlice() === undefined);
  t.is(beforeDecoding(sized(5_000, 5_000)), undefined);
  const pauses = [beforeDecoding(sized(1_000_000)), beforeDecoding(sized(100_000, 100_000))];
  t.true(pauses.every((pause) => pause instanceof Promise));
  await Promise.all(pauses);
});
