import { seededRandom } from "@quorate/base";
import test from "ava";
import { type FlowConfiguration, ONE_SEAT, type SeatRequest } from "../src/index.ts";
import { around, LIST_PODS, Load, level, schema, userOf } from "./support/load.ts";

const NO_QUEUES = { queuing: undefined };

function arrival(name: string, settings: { seats?: number; bytes?: number; waitMsMax?: number } = {}) {
  const { seats = 1, bytes = 0, waitMsMax = 1_000 } = settings;
  const work = { ...ONE_SEAT, initialSeats: seats, bytes };
  return { user: userOf(name), namespace: "default", work, waitMsMax, subject: undefined };
}

/** A level of `seats` for everybody, beside the mandatory ones. */
function loadOf(seats: number, settings: Parameters<typeof level>[1] = {}, bytesMax?: number): Load {
  const levels = [level("shared", { shares: seats, ...settings })];
  return new Load(
    { seats: seats + 5, ...(bytesMax && { bytesMax }) },
    { schemas: [schema("shared")], levels },
  );
}

function states(requests: readonly SeatRequest[]): string {
  return requests.map(({ state }) => state).join(" ");
}

test("what finds no seat waits, and runs as soon as one is free", async (t) => {
  const { control, clock } = loadOf(2);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const requests = [1, 2, 3, 4].map(() => control.enter(flow, arrival("jane")));
  t.is(states(requests), "running running waiting waiting");
  t.is(requests[3]!.ahead, 1);
  clock.advance(5);
  control.leave(flow, requests[0]!);
  await control.decision(requests[2]!);
  t.is(states(requests), "ended running running waiting");
  t.is(requests[2]!.waitedMs(clock.now()), 5);
});

test("who waits too long is rejected, and who comes when the queue is full, at once", (t) => {
  const { control, clock } = loadOf(1, { queuing: { queues: 1, handSize: 1, queueLengthMax: 2 } });
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const requests = [1, 2, 3, 4].map(() => control.enter(flow, arrival("jane")));
  t.is(states(requests), "running waiting waiting refused");
  t.is(requests[3]!.reason, "queue-full");
  clock.advance(1_100);
  t.is(states(requests), "running refused refused refused");
  t.is(requests[1]!.reason, "time-out");
  t.is(control.levels.get("shared")!.queues.waiting, 0);
});

test("a level without queues rejects what it has no seat for", (t) => {
  const { control } = loadOf(1, NO_QUEUES);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const requests = [1, 2].map(() => control.enter(flow, arrival("jane")));
  t.is(states(requests), "running refused");
  t.is(requests[1]!.reason, "concurrency-limit");
});

test("whoever is exempt never waits", (t) => {
  const { control } = loadOf(1);
  const admin = userOf("admin", "system:masters");
  const flow = control.classify(admin, LIST_PODS);
  t.is(flow.level.name, "exempt");
  const requests = Array.from({ length: 100 }, () =>
    control.enter(flow, { ...arrival("admin"), user: admin }),
  );
  t.true(requests.every(({ state }) => state === "running"));
});

test("a request wider than its level runs alone, and nobody passes it", (t) => {
  const { control } = loadOf(3);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const small = control.enter(flow, arrival("jane"));
  const wide = control.enter(flow, arrival("jane", { seats: 9 }));
  const next = control.enter(flow, arrival("jane"));
  t.is(states([small, wide, next]), "running waiting waiting");
  control.leave(flow, small);
  t.is(states([small, wide, next]), "ended running waiting");
  control.leave(flow, wide);
  t.is(next.state, "running");
});

test("memory holds up what is large, not what is small", (t) => {
  const { control } = loadOf(10, {}, 10_000_000);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const large = [1, 2, 3].map(() => control.enter(flow, arrival("jane", { bytes: 2_000_000 })));
  const small = control.enter(flow, arrival("john", { bytes: 1_000 }));
  t.is(states(large), "running running waiting");
  t.is(small.state, "running");
  control.leave(flow, large[0]!);
  t.is(large[2]!.state, "running");
  t.is(control.budget.used, 4_001_000);
});

test("a request larger than the whole budget still gets its turn", (t) => {
  const { control } = loadOf(10, {}, 1_000_000);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const requests = [1, 2].map(() => control.enter(flow, arrival("jane", { bytes: 50_000_000 })));
  t.is(states(requests), "running waiting");
  control.leave(flow, requests[0]!);
  t.is(requests[1]!.state, "running");
});

test("a request larger than its level's memory runs beside small ones", (t) => {
  const { control } = loadOf(10, {}, 1_000_000);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const requests = [1_000, 50_000_000].map((bytes) => control.enter(flow, arrival("jane", { bytes })));
  t.is(states(requests), "running running");
});

test("what a write leaves to do holds its seats behind the response", (t) => {
  const { control, clock } = loadOf(4);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const work = { initialSeats: 1, finalSeats: 4, extraMs: 10, bytes: 0 };
  const write = control.enter(flow, { ...arrival("jane"), work });
  const next = control.enter(flow, arrival("jane"));
  control.leave(flow, write);
  t.is(next.state, "waiting");
  clock.advance(10);
  t.is(next.state, "running");
});

test("a request that waits for its client gives back its seats, and keeps its memory", (t) => {
  const { control } = loadOf(1, {}, 10_000_000);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const [slow, next] = [1, 2].map(() => control.enter(flow, arrival("jane", { bytes: 2_000_000 })));
  control.yieldSeats(flow, slow!);
  t.is(next!.state, "running");
  t.is(control.budget.used, 4_000_000);
  // No more of them than the level has seats.
  t.false(control.yieldSeats(flow, next!));
  control.leave(flow, slow!);
  control.leave(flow, slow!);
  control.leave(flow, next!);
  t.is(control.budget.used, 0);
  t.is(flow.level.queues.seatsInUse, 0);
});

test("a client that goes leaves its place to others", (t) => {
  const { control } = loadOf(1);
  const flow = control.classify(userOf("jane"), LIST_PODS);
  const requests = [1, 2, 3].map(() => control.enter(flow, arrival("jane")));
  control.withdraw(flow, requests[1]!);
  control.leave(flow, requests[0]!);
  t.is(states(requests), "ended refused running");
});

test("a deleted level is removed also if its last request leaves without having run", (t) => {
  for (const how of ["cancelled", "time-out"]) {
    const { control, clock } = loadOf(0);
    const flow = control.classify(userOf("jane"), LIST_PODS);
    const request = control.enter(flow, arrival("jane"));
    control.configure({ schemas: [], levels: [] });
    t.true(control.levels.has("shared"));
    if (how === "cancelled") control.withdraw(flow, request);
    else clock.advance(1_100);
    t.is(request.reason as string, how);
    t.false(control.levels.has("shared"), how);
  }
});

test("levels lend what they don't need, and get it back", (t) => {
  const idle = level("idle", { shares: 50, lendablePercent: 80, borrowingPercentMax: undefined });
  const busy = level("busy", { shares: 50, lendablePercent: 80, borrowingPercentMax: undefined });
  const load = new Load(
    { seats: 105 },
    {
      schemas: [schema("idle", { user: "late", precedence: 1 }), schema("busy", { precedence: 2 })],
      levels: [idle, busy],
    },
  );
  const random = seededRandom(1);
  load.add({ user: userOf("early"), open: 200, ranMs: around(random, 50) });
  load.clock.advance(25_000);
  const seatsOf = (name: string) => load.control.levels.get(name)!.queues.limits.limit;
  t.true(seatsOf("busy") > 80, String(seatsOf("busy")));
  t.true(seatsOf("idle") >= 10);
  load.add({ user: userOf("late"), open: 200, ranMs: around(random, 50) });
  load.clock.advance(25_000);
  t.true(Math.abs(seatsOf("idle") - seatsOf("busy")) < 15, `${seatsOf("idle")} ${seatsOf("busy")}`);
});

test("the parts of several processes sum up to the whole", (t) => {
  const configuration = { schemas: [schema("a")], levels: [level("a", { shares: 7, lendablePercent: 33 })] };
  const whole = new Load({ seats: 601 }, configuration).control;
  const parts = [0, 1, 2, 3].map(
    (index) => new Load({ seats: 601, part: { index, count: 4 } }, configuration).control,
  );
  for (const [name, { bounds }] of whole.levels) {
    for (const key of ["nominal", "lower", "upper"] as const) {
      t.is(
        parts.reduce((sum, part) => sum + part.levels.get(name)!.bounds[key], 0),
        bounds[key],
      );
    }
  }
});

for (const seed of [1, 2, 3]) {
  test(`no request hangs or counts twice while levels and schemas change (seed ${seed})`, (t) => {
    const random = seededRandom(seed);
    const load = loadOf(20);
    const flows = Array.from({ length: 12 }, (_, i) =>
      load.add({
        user: userOf(`user-${i}`),
        open: 1 + random.int(20),
        work: {
          initialSeats: 1 + random.int(4),
          finalSeats: random.int(6),
          extraMs: random.int(9),
          bytes: 0,
        },
        ranMs: around(random, 1 + random.int(40)),
      }),
    );
    for (let round = 0; round < 200; round++) {
      const names = ["a", "b", "c", "d"].filter(() => random.next() < 0.6);
      const queuing = { queues: 1 + random.int(40), handSize: 1, queueLengthMax: 1 + random.int(50) };
      const configuration: FlowConfiguration = {
        levels: names.map((name) =>
          level(name, {
            shares: random.int(20),
            lendablePercent: random.int(100),
            borrowingPercentMax: random.next() < 0.5 ? undefined : random.int(200),
            queuing: random.next() < 0.3 ? undefined : queuing,
          }),
        ),
        schemas: ["a", "b", "c", "d"].map((name) =>
          schema(name, {
            user: random.next() < 0.5 ? "*" : `user-${random.int(12)}`,
            precedence: random.int(9),
          }),
        ),
      };
      load.control.configure(configuration);
      load.clock.advance(random.int(50));
    }
    load.end();
    load.clock.advance(60_000);
    t.is(load.open, 0);
    t.true(flows.every(({ answered }) => answered > 0));
    for (const { queues, clients } of load.control.levels.values()) {
      t.deepEqual(
        [queues.waiting, queues.seatsWaiting, queues.seatsInUse, queues.running.length, queues.bytesInUse],
        [0, 0, 0, 0, 0],
      );
      for (const { waiting, running, seatsInUse } of clients.values())
        t.is(waiting + running + seatsInUse, 0);
    }
    for (const usage of load.control.usages) {
      t.deepEqual([usage.waiting, usage.seatsWaiting, usage.running, usage.seatsInUse], [0, 0, 0, 0]);
    }
  });
}

test("ten thousand flows are told apart and forgotten again", (t) => {
  const { control, clock } = loadOf(100);
  const flow = control.classify(userOf("x"), LIST_PODS);
  for (let i = 0; i < 10_000; i++) {
    const request = control.enter(flow, arrival(`user-${i}`));
    clock.advance(0.1);
    t.is(request.state, "running");
    control.leave(flow, request);
  }
  t.true(flow.level.clients.size <= 4_097);
  clock.advance(30_000);
  t.is(flow.level.clients.size, 0);
});

test("a level with fewer seats than there are processes serves in each", (t) => {
  const configuration = { schemas: [schema("a")], levels: [level("a", { borrowingPercentMax: 0 })] };
  const { control } = new Load({ seats: 1, part: { index: 3, count: 4 } }, configuration);
  const flow = control.classes.find(({ schema }) => schema.name === "a")!;
  const work = { initialSeats: 1, finalSeats: 0, extraMs: 0, bytes: 0 };
  const arrival = { user: { name: "a", groups: [] }, namespace: "", work, waitMsMax: 1, subject: undefined };
  t.is(control.enter(flow, arrival).state, "running");
  t.not(control.enter(flow, arrival).state, "running");
});
