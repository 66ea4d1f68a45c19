import { NO_CONF } from "@quorate/raft";
import test from "ava";
import type { LogCommand } from "../src/codec/command-codec.ts";
import type { AppliedState } from "../src/state/applier.ts";
import { SpaceQuorum } from "../src/upkeep/space-quorum.ts";
import { SpaceReport } from "../src/upkeep/space-report.ts";
import { TestCluster } from "./cluster-fixture.ts";

const GiB = 2 ** 30;
const settle = () => new Promise((resolve) => setImmediate(resolve));

/** Member 1 leads voters 1 to 3 and learner 4; member 5 was removed. */
function openLeader(alarms: readonly string[] = []) {
  const store = { alarms: new Set(alarms), isNearQuota: false };
  const membership = {
    conf: { ...NO_CONF, voters: [1n, 2n, 3n], learners: [4n] },
    find: (id: bigint) => (id <= 4n ? { id } : undefined),
    isRemoved: (id: bigint) => id === 5n,
  };
  const down = new Set<bigint>();
  let now = 0;
  const space = new SpaceQuorum({
    self: 1n,
    now: () => now,
    state: () => ({ store, membership }) as unknown as AppliedState,
    isConnected: (id) => !down.has(id),
    propose: async (command: LogCommand) => {
      if (command.op === "alarm" && !command.raised)
        store.alarms.delete(`${command.alarm}/${command.member}`);
    },
    note: () => {},
  });
  const pass = async (ms: number): Promise<string[]> => {
    for (const end = now + ms; now < end; now += 500) {
      space.tick(true);
      await settle();
    }
    return [...store.alarms];
  };
  return { store, down, pass, goesOn: (id: bigint) => space.reportShort(id).hasQuorumWithRoom };
}

test("writes go on while the connected voters with room are a quorum", async (t) => {
  const { down, pass, goesOn } = openLeader();
  t.true(goesOn(4n), "a learner");
  t.true(goesOn(1n), "and one voter");
  t.false(goesOn(2n), "two voters");
  await pass(3000);
  t.true(goesOn(2n), "the first has room again");
  down.add(3n);
  t.false(goesOn(2n), "another voter is down");
});

test("the leader ends the space alarms of removed and stopped members, and no others", async (t) => {
  const kept = ["no-space/2", "no-space/123", "corrupt/3", "corrupt/5"];
  const { down, pass } = openLeader([...kept, "no-space/3", "no-space/5"]);
  down.add(3n);
  t.deepEqual(await pass(2500), [...kept, "no-space/3"]);
  t.deepEqual(await pass(1000), kept);
});

test("an alarm of a member that is gone stands while the store is at its quota", async (t) => {
  const { store, pass } = openLeader(["no-space/5"]);
  store.isNearQuota = true;
  t.deepEqual(await pass(5000), ["no-space/5"]);
  store.isNearQuota = false;
  t.deepEqual(await pass(500), []);
});

test("under a leader that gives no verdict a full disk raises the alarm", async (t) => {
  const report = new SpaceReport({ callLeader: async () => -1, changed: () => {}, note: () => {} });
  report.tick(0, true);
  t.is(report.needsAlarm, undefined);
  await settle();
  t.true(report.needsAlarm);
});

test("one full disk of three rejects nothing, two do", async (t) => {
  const cluster = new TestCluster([1n, 2n, 3n]);
  t.teardown(() => cluster.stop());
  const freeBytes = [0, GiB / 2, GiB];
  for (const [at, id] of [1n, 2n, 3n].entries()) {
    await cluster.open(id, { diskSpace: async () => ({ freeBytes: freeBytes[at]!, totalBytes: 100 * GiB }) });
  }
  const { kv, replica } = cluster.member(3n);
  const put = (key: string) => kv.put({ key: Buffer.from(key), value: Buffer.from("v") });
  await cluster.until(() => cluster.lines.some((line) => /^m1 .*writes go on/.test(line)), "a verdict");
  await put("a");
  freeBytes[1] = 0;
  await cluster.until(() => replica.store.alarms.size === 2, "both alarms");
  await t.throwsAsync(put("b"), { code: "NO_SPACE" });
  freeBytes[0] = GiB;
  await cluster.until(() => !replica.store.alarms.has("no-space/1"), "the end of the first alarm");
});
