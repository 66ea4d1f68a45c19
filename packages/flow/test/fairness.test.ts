import { seededRandom } from "@quorate/base";
import test from "ava";
import { dealHand, hashFlow, ONE_SEAT } from "../src/index.ts";
import { around, Load, level, schema, userOf } from "./support/load.ts";
import { maxMinShares } from "./support/max-min.ts";

const SECONDS = 20;

/** Names of users who are dealt no queue twice. */
function apart(count: number, queues: number, handSize: number): string[] {
  const taken = new Set<number>();
  const names: string[] = [];
  for (let i = 0; names.length < count; i++) {
    const hand = dealHand(hashFlow("shared", `user-${i}`), queues, handSize);
    if (hand.some((queue) => taken.has(queue))) continue;
    for (const queue of hand) taken.add(queue);
    names.push(`user-${i}`);
  }
  return names;
}

for (const seed of [1, 2, 3, 4, 5, 6]) {
  test(`flows get max-min fair parts of the seats, whatever their requests are like (seed ${seed})`, (t) => {
    const random = seededRandom(seed);
    const seats = 8 + random.int(25);
    const load = new Load(
      { seats: seats + 5 },
      // The level for all the rest has 5 shares of its own.
      { schemas: [schema("shared")], levels: [level("shared", { shares: seats })] },
    );
    t.is(load.control.levels.get("shared")!.bounds.nominal, seats);
    const flows = apart(3 + random.int(8), 64, 1).map((name) => {
      // Some are content with a seat or two, the others take whatever they get.
      const isModest = random.next() < 0.4;
      const width = isModest ? 1 : 1 + random.int(3);
      const open = isModest ? 1 + random.int(2) : 40;
      const client = {
        user: userOf(name),
        open,
        work: { ...ONE_SEAT, initialSeats: width },
        ranMs: around(random, 5 + random.int(100)),
      };
      return { demand: open * width, served: load.add(client) };
    });
    load.clock.advance(SECONDS * 1000);
    const fair = maxMinShares(
      seats,
      flows.map(({ demand }) => demand),
    );
    flows.forEach(({ served }, i) => {
      const had = served.seatMs / (SECONDS * 1000);
      // Seats come whole: up to two of a wide request stay free now and then.
      t.true(Math.abs(had - fair[i]!) <= 0.1 * fair[i]! + 0.35, `flow ${i} had ${had}, fair is ${fair[i]}`);
    });
  });
}

test("flows that are dealt several queues share alike, too", (t) => {
  const random = seededRandom(7);
  const queuing = { queues: 128, handSize: 6, queueLengthMax: 50 };
  const load = new Load(
    { seats: 25 },
    { schemas: [schema("shared")], levels: [level("shared", { shares: 20, queuing })] },
  );
  const flows = apart(4, 128, 6).map((name, i) =>
    load.add({ user: userOf(name), open: 40 * (i + 1), ranMs: around(random, 20) }),
  );
  load.clock.advance(SECONDS * 1000);
  for (const { seatMs } of flows) t.true(Math.abs(seatMs / (SECONDS * 1000) - 5) < 0.25);
});

test("a client whose last request took long is not locked out of a busy level", (t) => {
  const load = new Load(
    { seats: 9 },
    { schemas: [schema("shared")], levels: [level("shared", { shares: 4 })] },
  );
  const [name, ...others] = apart(13, 64, 1);
  const durations = [60_000];
  const once = load.add({ user: userOf(name!), open: 1, ranMs: () => durations.shift() ?? 100 });
  load.clock.advance(59_999);
  for (const other of others) load.add({ user: userOf(other), open: 2, ranMs: () => 100 });
  load.clock.advance(SECONDS * 1000);
  t.is(once.refused, 0);
  t.true(once.longestWaitMs < 6_000, String(once.longestWaitMs));
});

test("a flood of large lists costs neither leases nor small requests more than a moment", (t) => {
  const random = seededRandom(8);
  const queuing = { queues: 128, handSize: 6, queueLengthMax: 50 };
  const leases = { queues: 16, handSize: 4, queueLengthMax: 50 };
  const load = new Load(
    { seats: 600 },
    {
      schemas: [
        schema("leases", { precedence: 100, user: "node" }),
        schema("everybody", { precedence: 9_000, level: "low" }),
      ],
      levels: [
        level("leases", { shares: 10, queuing: leases }),
        level("low", { shares: 20, lendablePercent: 50, queuing, borrowingPercentMax: undefined }),
      ],
    },
  );
  const wide = { ...ONE_SEAT, initialSeats: 10, bytes: 1_000_000 };
  const flood = load.add({ user: userOf("flood"), open: 500, work: wide, ranMs: around(random, 400) });
  load.clock.advance(1_000);
  const nodes = load.add({ user: userOf("node"), open: 20, ranMs: around(random, 2) });
  const others = Array.from({ length: 20 }, (_, i) =>
    load.add({ user: userOf(`other-${i}`), open: 1, ranMs: around(random, 2) }),
  );
  load.clock.advance(10_000);
  t.is(nodes.refused, 0);
  t.is(nodes.longestWaitMs, 0);
  for (const other of others) {
    t.is(other.refused, 0);
    t.is(other.longestWaitMs, 0);
    t.true(other.answered > 50);
  }
  t.true(flood.answered > 500);
  t.true(flood.refused > 0);
});
