/**
 * Who gets how much where all want more than there is: the same levels and the same load on both sides. Three
 * users of unequal greed share one level, a fourth has a level of its own.
 */
import { ApiClient } from "../client/api-client.ts";
import { pause } from "../pause.ts";
import type { Side } from "../target.ts";
import { configMapBody, configMapPath } from "../workloads/config-map.ts";
import type { Experiment, Finding, Lab } from "./experiment.ts";

const FLOWS = "/apis/flowcontrol.apiserver.k8s.io/v1";
const RBAC = "rbac.authorization.k8s.io";
const SECONDS = { smoke: 1, full: 10 };
const DIFFERENCE_PERCENT_MAX = 10;
/** By name, their shares; each is for the group of that name. */
const LEVELS = { crowded: 2, single: 1 };
const USERS = [
  { name: "modest", group: "crowded", atOnce: 16 },
  { name: "eager", group: "crowded", atOnce: 40 },
  { name: "greedy", group: "crowded", atOnce: 120 },
  { name: "alone", group: "single", atOnce: 40 },
];

async function configure(api: ApiClient): Promise<void> {
  const post = (path: string, body: object) =>
    api.expect({ method: "POST", path, body: JSON.stringify(body) });
  for (const [name, nominalConcurrencyShares] of Object.entries(LEVELS)) {
    const metadata = { name };
    const limitResponse = { type: "Queue", queuing: { queues: 512, handSize: 2, queueLengthLimit: 100 } };
    const limited = { nominalConcurrencyShares, borrowingLimitPercent: 0, limitResponse };
    await post(`${FLOWS}/prioritylevelconfigurations`, { metadata, spec: { type: "Limited", limited } });
    const resourceRules = [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"] }];
    const spec = {
      priorityLevelConfiguration: { name },
      distinguisherMethod: { type: "ByUser" },
      rules: [{ subjects: [{ kind: "Group", group: { name } }], resourceRules }],
    };
    await post(`${FLOWS}/flowschemas`, { metadata, spec });
    await post(`/apis/${RBAC}/v1/clusterrolebindings`, {
      metadata,
      roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ apiGroup: RBAC, kind: "Group", name }],
    });
  }
  // The reference takes its time until they hold.
  await pause(2_000);
}

/** Of all creates that were answered in the time, each user's percentage. */
async function sharesAt(lab: Lab, side: Side): Promise<number[]> {
  const target = await lab.starter.start({ side, surface: "api", members: 1 });
  const api = new ApiClient({ ...target, connections: 8, protocol: "h2" });
  try {
    await configure(api);
    const end = performance.now() + SECONDS[lab.size] * 1000;
    const counts = USERS.map(() => 0);
    let made = 0;
    const work = async (at: number): Promise<void> => {
      for (;;) {
        const body = configMapBody(`cm-${made++}`, 0);
        await api.expect({ method: "POST", path: configMapPath("default"), body, user: USERS[at] });
        if (performance.now() > end) return;
        counts[at]!++;
      }
    };
    await Promise.all(USERS.flatMap(({ atOnce }, at) => Array.from({ length: atOnce }, () => work(at))));
    const sum = counts.reduce((all, count) => all + count);
    return counts.map((count) => (100 * count) / sum);
  } finally {
    api.close();
    await target.stop();
  }
}

async function run(lab: Lab): Promise<Finding[]> {
  const ours = await sharesAt(lab, "quorate");
  const theirs = await sharesAt(lab, "reference");
  return USERS.flatMap(({ group, atOnce }, at): Finding[] => {
    const of = { experiment: "shares", name: `${atOnce} at a time at level ${group}`, unit: "%" };
    const value = 100 * Math.abs(ours[at]! / theirs[at]! - 1);
    return [
      { ...of, side: "quorate", value: ours[at]! },
      { ...of, side: "reference", value: theirs[at]! },
      { ...of, side: "quorate", name: `${of.name}, off by`, value, most: DIFFERENCE_PERCENT_MAX },
    ];
  });
}

/** Shares of flows and levels beside the reference's. */
export const shares: Experiment = { name: "shares", title: "who gets how much", needsReference: true, run };
