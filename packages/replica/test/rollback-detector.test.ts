import test from "ava";
import { RollbackDetector } from "../src/members/rollback-detector.ts";

function openWatch() {
  const head = { term: 2, leader: 0xabn, role: "follower" as const };
  const raft = { head, lostIndex: 29, takeLostEntries: () => [] };
  const lines: string[] = [];
  const note = (line: string) => lines.push(line);
  const watch = new RollbackDetector({ raft, heartbeatMs: 100, isConnected: () => true, note });
  const pass = (ms: number): void => {
    for (let left = ms; left > 0; left -= 100) {
      watch.check();
      watch.tick();
    }
  };
  return { raft, lines, pass };
}

test("a member that gets its lost entries again logs the loss once and goes on", (t) => {
  const { raft, lines, pass } = openWatch();
  pass(9000);
  raft.lostIndex = 0;
  pass(20_000);
  t.is(lines.length, 1);
  t.regex(lines[0]!, /acknowledged entry 29.*older copy.*catching up/);
});

test("a member whose leader does not send them stops, and says what to do", (t) => {
  const { pass } = openWatch();
  t.throws(() => pass(10_000), { code: "LOG_ROLLED_BACK", message: /leader ab .*restart the leader/ });
});
