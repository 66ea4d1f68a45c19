/** Kills the members in turn while tests run, one at a time, so that a majority stays up. */
import { setTimeout as sleep } from "node:timers/promises";
import { note } from "../rig/command.ts";
import type { Member } from "./control-plane.ts";

const INTERVAL_MS = 60_000;
const DOWN_MS = 10_000;

/** Never returns; throws if a member had exited by itself or does not get ready again. */
export async function killMembersInTurn(members: readonly Member[]): Promise<never> {
  let due = sleep(INTERVAL_MS);
  for (let kills = 1; ; kills++) {
    await due;
    due = sleep(INTERVAL_MS);
    const member = members[(kills - 1) % members.length]!;
    await member.kill();
    note(`killed ${member.machine.name} (kill ${kills})`);
    await sleep(DOWN_MS);
    await member.start();
  }
}
