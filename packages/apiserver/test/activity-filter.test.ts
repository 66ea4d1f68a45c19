import { SystemClock } from "@quorate/base";
import test from "ava";
import { ActivityFilter } from "../src/chain/activity-filter.ts";
import type { Exchange } from "../src/exchange.ts";

function watchOf(name: string, groups: string[] = []): Exchange {
  const info = { verb: "watch", resource: "pods", isResource: true };
  return { user: { name, groups }, headers: {}, info } as unknown as Exchange;
}

test("many nodes leave rows for other clients, and a row ends with its last watch", (t) => {
  const filter = new ActivityFilter(new SystemClock());
  const many = (watch: (i: number) => Exchange) => Array.from({ length: 2000 }, (_, i) => watch(i));
  const watches = [
    ...many((i) => watchOf(`system:node:n${i}`, ["system:nodes"])),
    ...many(() => watchOf("operator")),
    ...many((i) => watchOf(`user-${i}`)),
  ];
  for (const watch of watches) filter.apply(watch);
  const large = filter.look().filter((row) => row.watches > 1);
  t.deepEqual(Object.fromEntries(large.map((row) => [row.user, row.watches])), {
    "(other nodes)": 1500,
    operator: 2000,
    "(others)": 1502,
  });
  for (const watch of watches) filter.finish(watch);
  t.deepEqual(filter.look(), []);
});
