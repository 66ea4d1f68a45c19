/** The scenarios by name, and a run of several of them. */
import type { Scenario } from "../profile.ts";
import { authChanges } from "./auth-changes.ts";
import { lowDiskSpace } from "./low-disk-space.ts";
import type { Operator } from "./operator.ts";
import { damagedState, laggingRestart, olderCopy } from "./restarts.ts";
import { failingDns, highLatency, lowBandwidth, slowDns } from "./slow-network.ts";
import { stalledApply } from "./stalled-apply.ts";

const STEPS: Readonly<Record<Scenario, (operator: Operator) => Promise<void>>> = {
  "high-latency": highLatency,
  "low-bandwidth": lowBandwidth,
  "slow-dns": slowDns,
  "failing-dns": failingDns,
  "auth-changes": authChanges,
  "low-disk-space": lowDiskSpace,
  "lagging-restart": laggingRestart,
  "older-copy": olderCopy,
  "damaged-state": damagedState,
  "stalled-apply": stalledApply,
};

/** Runs each scenario of the profile once, in an order that the seed draws, and takes its fault back. */
export async function runScenarios(operator: Operator): Promise<void> {
  const { cluster, random } = operator;
  const { tcp, members, profile } = cluster;
  const left = [...profile.scenarios];
  while (left.length > 0) {
    const name = left.splice(random.int(left.length), 1)[0]!;
    // Time for the cluster to start, or to recover from the last one.
    await operator.sleep(3000);
    cluster.note(`scenario: ${name}`);
    await STEPS[name](operator);
    cluster.count(name);
    Object.assign(tcp, { roundTripMs: 0, bitsPerSecond: Number.POSITIVE_INFINITY });
    tcp.dns.heal();
    for (const member of members.values()) member.resume();
    await operator.until(() => !operator.plan.repair(), 30_000);
  }
}
