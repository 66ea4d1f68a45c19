/** Another program fills the disk of one member, and later those of all. */
import type { Operator } from "./operator.ts";

const LOW_BYTES = 50 * 1024 * 1024;
/** Members look at their disk once a second. */
const NOTICE_MS = 2000;

/**
 * The others take new keys while it runs, when it was stopped with its NOSPACE alarm raised, and when its
 * disk is full to the last byte.
 */
export async function lowDiskSpace(operator: Operator): Promise<void> {
  const roles = await operator.roles();
  if (!roles) return;
  const all = [roles.leader, ...roles.followers];
  const member = operator.choose(all);
  const others = all.filter((other) => other !== member);
  const { machine } = member;
  machine.freeBytes = LOW_BYTES;
  await operator.sleep(NOTICE_MS);
  await operator.expectWrites(others, 5000, `with 50 MiB free at member ${member.id}`);

  for (const other of others) other.machine.freeBytes = LOW_BYTES;
  await operator.sleep(NOTICE_MS);
  const { error = "it was taken" } = await operator.put(member);
  const isRefused = error.includes("space exceeded");
  operator.expect("full disks refuse growth", isRefused, `a new key with 50 MiB free everywhere: ${error}`);
  member.stop(false);
  for (const other of others) other.machine.freeDisk();
  await operator.expectWrites(others, 10_000, `after member ${member.id} was stopped without space`);

  machine.freeBytes = 0;
  machine.disk.isFull = true;
  member.resume();
  await operator.sleep(NOTICE_MS);
  await operator.expectWrites(others, 5000, `with no byte free at member ${member.id}`);
  machine.freeDisk();
  await operator.expectWrites([member], 20_000, "with space on its disk again");
}
