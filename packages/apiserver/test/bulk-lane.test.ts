import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { BulkLane } from "../src/response/bulk-lane.ts";

const PIECE = 256 * 1024;

/** Sends pieces as an answer does, and notes the turn of each. */
async function send(lane: BulkLane, name: string, sizes: readonly number[], sent: string[]): Promise<void> {
  for (const size of sizes) {
    await lane.next(size);
    sent.push(name);
  }
}

test("large responses take turns, a piece of one of them each", async (t) => {
  const lane = new BulkLane({ now: () => 0 });
  const sent: string[] = [];
  const all = Promise.all(["a", "b", "c"].map((name) => send(lane, name, [PIECE, PIECE], sent)));
  const perTurn: number[] = [];
  for (let turn = 0; turn < 6; turn++) {
    const before = sent.length;
    await nextTurn();
    perTurn.push(sent.length - before);
  }
  await all;
  t.deepEqual(sent, ["a", "b", "c", "a", "b", "c"]);
  // The first window holds the rest of the turn in which they began, too.
  t.true(Math.max(...perTurn.slice(1)) <= 1, `pieces a turn: ${perTurn}`);
});

test("small pieces share a turn, and one that is larger than a turn goes all the same", async (t) => {
  const lane = new BulkLane({ now: () => 0 });
  t.is(lane.next(1_000), undefined);
  t.is(lane.next(1_000), undefined);
  const large = lane.next(PIECE * 4);
  t.truthy(large);
  await large;
  const behind = lane.next(1_000);
  t.truthy(behind, "the turn of a large piece is its own");
  await behind;
  await nextTurn();
  t.is(lane.next(1_000), undefined);
});

test("a long turn earns the next one more pieces, up to two megabytes", async (t) => {
  let nowMs = 0;
  const lane = new BulkLane({ now: () => nowMs });
  const piecesAfter = async (turnMs: number): Promise<number> => {
    while (lane.next(PIECE) === undefined);
    nowMs += turnMs;
    await nextTurn();
    let pieces = 1;
    while (lane.next(PIECE) === undefined) pieces++;
    for (let turn = 0; turn < 3; turn++) await nextTurn();
    return pieces;
  };
  t.deepEqual([await piecesAfter(0), await piecesAfter(6), await piecesAfter(1_000)], [1, 2, 8]);
});

test("a lane that is held back sends one piece in eight turns, until it is released", async (t) => {
  const lane = new BulkLane({ now: () => 0 });
  const sent: string[] = [];
  lane.isHeldBack = true;
  const done = send(lane, "a", Array(10).fill(PIECE), sent);
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  t.is(sent.length, 2);
  lane.isHeldBack = false;
  for (let turn = 0; turn < 9; turn++) await nextTurn();
  t.is(sent.length, 10);
  await done;
});

/** A lane whose turns are all long, and so have eight pieces. `pause` is a client that reads slowly. */
function busyLane() {
  let nowMs = 0;
  const lane = new BulkLane({ now: () => (nowMs += 100) });
  const sent: number[] = [];
  const list = async (serial: number, pieces: number, pause?: () => Promise<void>) => {
    for (let i = 0; i < pieces; i++) {
      await lane.next(PIECE, serial);
      sent.push(serial);
      await pause?.();
    }
    lane.ended(serial);
  };
  /** The pieces of each list in the turn after the next. */
  const shares = async () => {
    await nextTurn();
    sent.length = 0;
    await nextTurn();
    return [0, 1, 2, 3].map((serial) => sent.filter((one) => one === serial).length);
  };
  return { list, shares };
}

test.serial("on a busy server every list goes on, and one after the other ends soon", async (t) => {
  const { list, shares } = busyLane();
  const all = [list(0, 200), list(1, 200), list(2, 40)];
  t.deepEqual(await shares(), [1, 1, 6, 0]);
  all.push(list(3, 100));
  t.deepEqual(await shares(), [1, 1, 5, 1]);
  await all[2];
  t.deepEqual(await shares(), [1, 1, 0, 6]);
  await Promise.all(all);
});

test.serial("what the client of the preferred list does not take goes to the others", async (t) => {
  const { list, shares } = busyLane();
  const all = [list(0, 100), list(1, 100), list(2, 30, nextTurn)];
  for (let i = 0; i < 3; i++) {
    const [first, second, slow] = await shares();
    t.true(slow! <= 1 && first! >= 3 && second! >= 3, `${first} ${second} ${slow}`);
  }
  await Promise.all(all);
});
