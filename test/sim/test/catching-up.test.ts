/** A member that needs a snapshot while the cluster is written to, in simulated time. */
import { seededRandom } from "@quorate/base";
import test from "ava";
import { profileOf } from "../src/profile.ts";
import { SimCluster } from "../src/world/sim-cluster.ts";

test("one snapshot is enough, though more is written during it than the log usually keeps", async (t) => {
  const random = seededRandom(1);
  const sizes = { members: 3, faults: [], corruptCheckMs: 0, trimEntries: 20, keptEntries: 15 };
  const cluster = new SimCluster(profileOf(random, sizes), random);
  const { loop, network } = cluster;
  await loop.run(() => loop.now > 4000);
  const leader = cluster.leader!;
  const late = cluster.serving.find((member) => member !== leader)!;
  const write = (): void => {
    leader
      .kv!.put({ key: Buffer.from("k"), value: Buffer.from("v") })
      .catch((error) => t.fail(error.message));
    loop.after(50, write);
  };
  const sent = () => cluster.notes.filter((note) => note.includes("sending a snapshot")).length;
  late.kill(false);
  write();
  await loop.run(() => loop.now > 6000);
  late.start();
  await loop.run(() => sent() > 0 || loop.now > 8000);
  // The transfer takes long, and the word that it is installed comes some ticks after its end.
  late.life!.pause(2000);
  network.hold(late.id, leader.id, 2500);
  await loop.run(() => loop.now > 12_000);
  t.is(sent(), 1);
  t.true(late.replica!.store.revision >= leader.replica!.store.revision - 1);
  t.true(leader.replica!.status().logEntries < 30, "the log is let go again");
});
