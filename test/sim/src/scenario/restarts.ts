/** Scenarios in which a member starts on data that is behind, rolled back or damaged. */
import type { SimMember } from "../world/sim-member.ts";
import type { Operator } from "./operator.ts";

const RECOVERY_MS = 20_000;

/** Some writes; resolves with whether every running member has applied the last of them. */
async function write(operator: Operator, member: SimMember, count: number): Promise<boolean> {
  const { cluster } = operator;
  for (let done = 0; done < count; done++) if ((await operator.put(member)).error) return false;
  const { lastIndex } = cluster.history;
  const others = () => [...cluster.members.values()].filter(({ isGone, isStopped }) => !isGone && !isStopped);
  return operator.until(
    () => others().every(({ replica }) => (replica?.store.appliedIndex ?? 0) >= lastIndex),
    5000,
  );
}

/**
 * Starts the member, and expects that it catches up or stops with an error; its first read is not stale. With
 * `isRepairable` its data counts as sound again once it has caught up.
 */
async function expectRecovery(
  operator: Operator,
  member: SimMember,
  when: string,
  isRepairable = false,
): Promise<void> {
  const { cluster } = operator;
  const { lastRevision } = cluster.history;
  member.resume();
  let revision: number | undefined;
  const isOver = async (): Promise<boolean> => {
    revision = (await operator.get(member, true)).response?.header.revision;
    return revision !== undefined || member.isGone;
  };
  const message = `${when}, member ${member.id} neither serves nor has stopped`;
  operator.expect("a member catches up or stops", await operator.until(isOver, RECOVERY_MS), message);
  if (revision === undefined) return;
  if (revision >= lastRevision) {
    const { error } = await operator.get(member);
    if (!error && isRepairable) member.machine.hasRotted = false;
    operator.expect(
      "linearizable reads are served",
      !error,
      `${when}, a read at member ${member.id}: ${error}`,
    );
    return;
  }
  cluster.report(
    "a restarted member is not stale",
    `${when}, member ${member.id} served revision ${revision}, and was started at ${lastRevision}`,
  );
}

/** A follower is down while the cluster is written to, and called from the moment it starts. */
export async function laggingRestart(operator: Operator): Promise<void> {
  for (let round = 0; round < 2; round++) {
    const roles = await operator.roles();
    if (!roles) return;
    const member = roles.followers[0]!;
    member.stop(operator.random.int(2) === 0);
    await write(operator, roles.leader, 1 + operator.random.int(40));
    operator.cluster.tcp.roundTripMs = operator.choose([0, 20, 60]);
    await expectRecovery(operator, member, "after a restart");
  }
}

/** A follower is started on an older copy of its own disk, which lacks entries that it has acknowledged. */
export async function olderCopy(operator: Operator): Promise<void> {
  const roles = await operator.roles();
  if (!roles) return;
  const member = roles.followers[0]!;
  member.stop(false);
  const copy = await member.machine.copy();
  await expectRecovery(operator, member, "after its disk was copied");
  await write(operator, roles.leader, 20);
  member.stop(false);
  // Safety: Raft survives forgotten votes and acknowledgements only once all others are past them.
  const isRestored = (await write(operator, roles.leader, 1)) && operator.plan.canLose(member);
  if (isRestored) {
    member.machine.restore(copy);
    operator.cluster.count("older copies restored");
  }
  await expectRecovery(operator, member, "on an older copy of its disk", isRestored);
  await operator.expectWrites([roles.leader], 10_000, "beside a member on an older copy of its disk");
}

/**
 * A stopped member's state loses records or becomes unreadable. Its next start finds that
 * and rebuilds the state: from its log where that is complete, else from the leader.
 */
export async function damagedState(operator: Operator): Promise<void> {
  const { cluster, random, plan } = operator;
  for (let round = 0; round < 3; round++) {
    const roles = await operator.roles();
    if (!roles) return;
    await write(operator, roles.leader, random.int(60));
    const member = operator.choose([roles.leader, ...roles.followers]);
    if (!plan.canLose(member)) return;
    const { machine, rebuilds } = member;
    member.stop(random.int(2) === 0);
    machine.hasRotted = true;
    let damage = "no readable state";
    if (random.int(4) === 0) machine.rotState();
    else for (const state of [...machine.states.values()]) damage = await state.loseRecords(random);
    cluster.note(`m${member.id} has ${damage}`);
    await operator.sleep(random.int(2000));
    await expectRecovery(operator, member, `with ${damage}`, true);
    const isRebuilt = member.rebuilds > rebuilds && !member.isGone;
    operator.expect("a damaged state is rebuilt", isRebuilt, `member ${member.id} with ${damage} was not`);
  }
}
