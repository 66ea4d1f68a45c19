import test from "ava";
import { creepFigures } from "../src/scale/churn.ts";
import { judged } from "../src/scale/limits.ts";
import { parseScaleOptions } from "../src/scale/scale-options.ts";

const hour = (memoryAt: (minute: number) => number) =>
  Array.from({ length: 60 }, (_, index) => ({
    minute: index + 1,
    memoryMb: memoryAt(index + 1),
    diskMb: 500,
    p99Ms: 20,
  }));

test("churn reports steady growth, but not warm-up or one spike", (t) => {
  const missed = (memoryAt: (minute: number) => number) => judged(creepFigures(hour(memoryAt))).missed;
  t.deepEqual(
    missed((minute) => 1000 + 5 * minute),
    ["peak RSS (MB) at the end"],
  );
  t.deepEqual(
    missed((minute) => (minute === 60 ? 2000 : Math.min(1000, 200 * minute))),
    [],
  );
});

test("unknown rows and flags without effect are rejected", (t) => {
  t.throws(() => parseScaleOptions(["--only", "bind,nope"]), { message: /--only takes .* not "nope"/ });
  t.throws(() => parseScaleOptions(["--only", "bind", "--profile", "get"]), { message: /takes bind, not/ });
  t.throws(() => parseScaleOptions(["storm", "--only", "bind"]), { message: /no effect on storm/ });
  t.throws(() => parseScaleOptions(["envelope", "--lists", "get"]), { message: /--lists takes list, / });
  t.like(parseScaleOptions(["envelope", "--pods", "7"]), { nodes: 5000, pods: 7 });
});
