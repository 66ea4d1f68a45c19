import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { yieldLeadership } from "../src/member/yield-leadership.ts";

/** Member 3 leads; 4 is an arbiter and 5 a learner. A transfer is recorded and changes nothing. */
function leaderOfSix() {
  const clock = new ManualClock();
  const state = { leader: 3n, revision: 1, down: [] as bigint[] };
  const ids = [6n, 5n, 4n, 3n, 2n, 1n];
  const moves: bigint[] = [];
  const status = async () => ({
    ...{ id: 3n, leader: state.leader, term: 1, revision: state.revision, commitIndex: state.revision },
    members: ids.map((id) => ({ id, name: `m${id}`, isArbiter: id === 4n, isLearner: id === 5n })),
    progress: ids.map((id) => ({ id, match: state.down.includes(id) ? 1 : state.revision, state: "" })),
  });
  const membership = { moveLeader: async (id: bigint) => moves.push(id) };
  const yielding = yieldLeadership({ status, membership }, clock, () => {});
  const pass = async (seconds: number, { writes = 1 } = {}) => {
    for (let i = 0; i < seconds; i++) {
      state.revision += writes;
      clock.advance(1_000);
      await nextTurn();
    }
  };
  return { state, moves, yielding, pass };
}

test("a leader that has not started yields to the next live voter once the store is written", async (t) => {
  const { state, moves, pass } = leaderOfSix();
  await pass(60, { writes: 0 });
  t.deepEqual(moves, []);
  await pass(2);
  t.deepEqual(moves, [6n]);
  state.down = [6n];
  await pass(14);
  t.deepEqual(moves, [6n, 1n]);
});

test("a follower, and a leader that starts within ten seconds, move nothing", async (t) => {
  const { state, moves, yielding, pass } = leaderOfSix();
  state.leader = 1n;
  await pass(60);
  state.leader = 3n;
  await pass(9);
  yielding.cancel();
  await pass(60);
  t.deepEqual(moves, []);
});
