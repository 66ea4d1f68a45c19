/** Scenarios in which the network between members is slow: by its round trip, its bandwidth or its DNS. */
import type { SimMember } from "../world/sim-member.ts";
import type { Operator } from "./operator.ts";

const ROUND_TRIPS_MS = [160, 330, 460, 700];
const LARGE_VALUE_BYTES = 1_400_000;

async function expectService(operator: Operator, member: SimMember, lease: bigint): Promise<void> {
  const where = `at member ${member.id} with a round trip of ${operator.cluster.tcp.roundTripMs} ms`;
  for (let round = 0; round < 3; round++) {
    const put = await operator.put(member);
    operator.expect("a healthy majority takes writes", !put.error, `a put ${where}: ${put.error}`);
    const get = await operator.get(member);
    operator.expect("linearizable reads are served", !get.error, `a read ${where}: ${get.error}`);
    const { response, error = "it is gone" } = await operator.keepAlive(member, lease);
    operator.expect("a renewed lease never expires", !!response, `a renewal ${where}: ${error}`);
  }
}

/** The members are far apart: each serves writes, reads and renewals, and they can elect a leader. */
export async function highLatency(operator: Operator): Promise<void> {
  const { tcp, profile } = operator.cluster;
  const roles = await operator.roles();
  if (!roles) return;
  const { leader, followers } = roles;
  const lease = (await operator.grant(leader, 20)) ?? 0n;
  tcp.roundTripMs = profile.roundTripMs ?? operator.choose(ROUND_TRIPS_MS);
  // The sudden change may cost an election.
  await operator.expectWrites([leader, ...followers], 20_000, "after the round trip grew");
  await operator.sleep(2000);
  await Promise.all([leader, ...followers].map((member) => expectService(operator, member, lease)));
  const stopped = operator.cluster.leader ?? leader;
  stopped.stop(operator.random.int(2) === 0);
  const left = [leader, ...followers].filter((member) => member !== stopped);
  const when = `with a round trip of ${tcp.roundTripMs} ms`;
  await operator.expectWrites(left, 30_000, `${when} and the leader gone`);
  stopped.resume();
  await operator.expectWrites([stopped], 30_000, `${when} after its restart`);
}

/** The members share 20 Mbit/s, and values of 1.4 MB are put: all succeed, and the leader stays. */
export async function lowBandwidth(operator: Operator): Promise<void> {
  const roles = await operator.roles();
  if (!roles) return;
  const { leader, followers } = roles;
  const { term } = operator;
  const key = Buffer.from("large");
  operator.cluster.tcp.bitsPerSecond = 20e6;
  for (const member of [leader, followers[0]!, leader]) {
    const { error } = await operator.call(member, "KV/Put", {
      key,
      value: Buffer.alloc(LARGE_VALUE_BYTES, "x"),
    });
    await operator.sleep(operator.random.int(2000));
    const message = `a put of 1.4 MB at 20 Mbit/s through member ${member.id}`;
    operator.expect("no needless election", operator.term === term, `${message} ended term ${term}`);
    operator.expect("a healthy majority takes writes", !error, `${message}: ${error}`);
  }
  // So that clients' compactions drop the values, and later hashes and snapshots cost the simulator little.
  await operator.call(leader, "KV/DeleteRange", { key });
}

/** Stops as many followers as the cluster can lose, and returns them and one more, which it needs. */
function stopMinority(followers: readonly SimMember[], count: number): [SimMember, SimMember[]] {
  const stopped = followers.slice(1, 1 + count);
  for (const member of stopped) member.stop(false);
  return [followers[0]!, stopped];
}

/** Every lookup takes over a second, and a follower that the majority needs is restarted. */
export async function slowDns(operator: Operator): Promise<void> {
  const roles = await operator.roles();
  if (!roles) return;
  const { dns } = operator.cluster.tcp;
  dns.delayMs = operator.choose([1300, 1300, 2500]);
  const [needed] = stopMinority(roles.followers, roles.followers.length >> 1);
  await operator.sleep(operator.random.int(3000));
  needed.kill(false);
  needed.start();
  await operator.expectWrites([roles.leader, needed], 20_000, `with lookups of ${dns.delayMs} ms`);
}

/**
 * The names of stopped members get no response for a long time, then a follower that the majority needs is
 * restarted. Before that all lookups fail for a while, which connections that exist must not notice.
 */
export async function failingDns(operator: Operator): Promise<void> {
  const roles = await operator.roles();
  if (!roles) return;
  const { dns } = operator.cluster.tcp;
  const [needed, stopped] = stopMinority(roles.followers, roles.followers.length >> 1);
  dns.isFailing = true;
  await operator.sleep(2000);
  await operator.expectWrites([roles.leader, needed], 5000, "while all lookups fail");
  dns.isFailing = false;
  for (const { id } of stopped) dns.unanswered.add(id);
  await operator.sleep(20_000 + operator.random.int(10_000));
  needed.kill(false);
  needed.start();
  await operator.expectWrites([roles.leader, needed], 5000, "while the names of stopped members time out");
}
