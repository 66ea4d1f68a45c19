import { ManualClock } from "@quorate/base";
import type { Message } from "@quorate/raft";
import test from "ava";
import { PeerOutbox } from "../src/peers/peer-outbox.ts";

const notice = (commit: number): Partial<Message> => ({ commit });
const entry = (index: number): Partial<Message> => ({
  commit: index - 1,
  entries: [{ index, term: 1, type: "normal", data: Buffer.alloc(0) }],
});

/** A leader that has just told members 2 and 3 of a commit. Frames read "member:messages". */
function busyLeader() {
  const clock = new ManualClock();
  const frames: string[] = [];
  const outbox: PeerOutbox = new PeerOutbox(
    { send: (to, messages) => frames.push(`${to}:${messages.length}`) > 0 },
    clock,
    () => outbox.flush(),
  );
  const tell = (fields: Partial<Message>, members = [2n, 3n]): string[] => {
    for (const to of members)
      outbox.add(to, { kind: "raft", message: { type: "app", from: 1n, to, term: 1, ...fields } });
    outbox.flush();
    return frames.splice(0);
  };
  tell(notice(1));
  return { clock, frames, outbox, tell };
}

test("a notice goes with the next frame, or alone after five milliseconds", (t) => {
  const { clock, frames, tell } = busyLeader();
  t.deepEqual(tell(notice(2)), []);
  t.deepEqual(tell(entry(3), [2n]), ["2:2"]);
  clock.advance(5);
  t.deepEqual(frames, ["3:1"]);
});

test("after a pause nothing waits", (t) => {
  const { clock, outbox, tell } = busyLeader();
  clock.advance(6);
  outbox.awaits(2n, 2, true);
  t.deepEqual([...tell(entry(2)), ...tell(notice(2))], ["2:1", "3:1", "2:1", "3:1"]);
});

test("the proposer hears at once until its entry is committed, and the third member later", (t) => {
  const { outbox, tell } = busyLeader();
  outbox.awaits(2n, 2, true);
  t.deepEqual([tell(entry(2)), tell(notice(2)), tell(notice(3))], [["2:1"], ["2:1"], []]);
});

test("an entry goes to all where its proposer is no quorum with the leader", (t) => {
  const { outbox, tell } = busyLeader();
  outbox.awaits(2n, 2, false);
  t.deepEqual(tell(entry(2)), ["2:1", "3:1"]);
});

test("a read takes along what waits, and a follower that reads gets entries at once", (t) => {
  const { outbox, tell } = busyLeader();
  tell(notice(2), [3n]);
  t.deepEqual(tell({ type: "read-index-resp" }, [3n]), ["3:2"]);
  outbox.awaits(2n, 3, true);
  t.deepEqual(tell(entry(3)), ["2:1", "3:1"]);
});

test("what waits is sent once before connections are closed", (t) => {
  const { clock, frames, outbox, tell } = busyLeader();
  tell(notice(2));
  outbox.drain();
  t.is(frames.length, 2);
  clock.advance(100);
  t.deepEqual(frames, ["2:1", "3:1"]);
});
