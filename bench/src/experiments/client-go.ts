/**
 * Both sides with everything on (roles, queues, managed fields, audit), one member, under a client that isn't
 * ours. Servers are fresh and nothing is warmed up: the first request counts.
 */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ApiClient } from "../client/api-client.ts";
import { GoClient, type StepCost } from "../client/go-client.ts";
import { usageOf } from "../process-tree.ts";
import type { Side, Target } from "../target.ts";
import { define, untilServed } from "../workloads/custom-resource.ts";
import {
  CUSTOM_SUBJECT,
  configMapSubject,
  LIFE_NAMESPACES,
  LIFE_PLURAL,
  lifeOfObjects,
  type Subject,
} from "../workloads/life-of-objects.ts";
import type { Experiment, Finding, Lab } from "./experiment.ts";

const RBAC = "rbac.authorization.k8s.io";
const POLICY = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n";
const SMOKE_OBJECTS = 500;

/** By step: so many times less CPU, and so many times the throughput. */
type Leads = Readonly<Record<string, readonly [cpu: number, throughput?: number]>>;

const BUILT_IN_LEADS: Leads = {
  create: [5, 4],
  get: [12, 6],
  list: [10, 5],
  "list of 500": [10, 5],
  "list by label": [8, 5],
  update: [6, 4],
  patch: [6, 4],
  apply: [4, 3],
  watch: [5, 3],
  delete: [8, 5],
};
const CUSTOM_LEADS: Leads = { create: [4], get: [4], list: [4], update: [4], apply: [4, 3], watch: [4] };
const MEMORY_LEAD = 3;

interface Plan {
  readonly name: string;
  readonly what: string;
  readonly subject: Subject;
  readonly objects: number;
  readonly leads: Leads;
}

interface SideCosts {
  readonly steps: ReadonlyMap<string, StepCost & { readonly operations: number }>;
  readonly residentBytes: number;
}

/** Namespaces, and in each a binding for the user; the definition where it is needed. */
export async function prepareLife({ endpoints, credentials }: Target, subject: Subject): Promise<void> {
  const api = new ApiClient({ endpoints, credentials, connections: 1, protocol: "h2" });
  const post = (path: string, body: object) =>
    api.expect({ method: "POST", path, body: JSON.stringify(body) });
  try {
    for (const name of LIFE_NAMESPACES) {
      await post("/api/v1/namespaces", { metadata: { name } });
      await post(`/apis/${RBAC}/v1/namespaces/${name}/rolebindings`, {
        metadata: { name },
        roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
        subjects: [{ apiGroup: RBAC, kind: "User", name: "bench-user" }],
      });
    }
    if (subject !== CUSTOM_SUBJECT) return;
    await define(api, LIFE_PLURAL);
    await untilServed(api, LIFE_PLURAL);
  } finally {
    api.close();
  }
}

async function load(lab: Lab, plan: Plan, target: Target): Promise<SideCosts> {
  await prepareLife(target, plan.subject);
  const objects = lab.size === "smoke" ? SMOKE_OBJECTS : Math.ceil(plan.objects * lab.options.share);
  const client = new GoClient(lab.starter.binaries!.client, target);
  try {
    const steps = new Map();
    for (const [name, step] of Object.entries(lifeOfObjects(plan.subject, objects))) {
      lab.note(`${name} at ${target.name}`);
      steps.set(name, { ...(await client.run(step)), operations: step.requests * (step.watchers ?? 1) });
    }
    return { steps, residentBytes: usageOf(target.pids).residentBytes };
  } finally {
    client.close();
  }
}

/** One side after the other: in a pause a server would compile and collect at no step's cost. */
async function measureSide(lab: Lab, plan: Plan, side: Side): Promise<SideCosts> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-bench-audit-"));
  let target: Target | undefined;
  try {
    const policy = join(folder, "policy.yaml");
    await writeFile(policy, POLICY);
    const args = ["--audit-policy-file", policy, "--audit-log-path", join(folder, "audit.log")];
    target = await lab.starter.start({ side, surface: "api", members: 1, args });
    return await load(lab, plan, target);
  } finally {
    await target?.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

async function run(lab: Lab, plan: Plan): Promise<Finding[]> {
  const ours = await measureSide(lab, plan, "quorate");
  const theirs = await measureSide(lab, plan, "reference");
  const findings: Finding[] = [];
  const say = (name: string, unit: string, [own, other]: readonly number[], least?: number): void => {
    const experiment = plan.name;
    const lead = unit === "/s" ? own! / other! : other! / own!;
    findings.push(
      { experiment, side: "quorate", name, value: own!, unit },
      { experiment, side: "reference", name, value: other!, unit },
      { experiment, side: "quorate", name: `${name}, lead`, value: lead, unit: "x", least },
    );
  };
  for (const [name, own] of ours.steps) {
    const pair = [own, theirs.steps.get(name)!];
    const costs = pair.map(({ cpuMs, operations }) => cpuMs / operations);
    const rates = pair.map(({ seconds, operations }) => operations / seconds);
    say(`${name}: CPU`, "ms", costs, plan.leads[name]?.[0]);
    say(`${name}: throughput`, "/s", rates, plan.leads[name]?.[1]);
  }
  say("memory after the load", "MB", [ours.residentBytes / 1e6, theirs.residentBytes / 1e6], MEMORY_LEAD);
  return findings;
}

const PLANS: readonly Plan[] = [
  {
    name: "client-go",
    what: "ConfigMaps in JSON",
    subject: configMapSubject(),
    objects: 10_000,
    leads: BUILT_IN_LEADS,
  },
  {
    name: "client-go-protobuf",
    what: "ConfigMaps in protobuf",
    subject: configMapSubject("application/vnd.kubernetes.protobuf"),
    objects: 10_000,
    leads: BUILT_IN_LEADS,
  },
  {
    name: "client-go-custom",
    what: "custom resources",
    subject: CUSTOM_SUBJECT,
    objects: 4_000,
    leads: CUSTOM_LEADS,
  },
];

/** One for each form of objects. */
export const clientGoExperiments: readonly Experiment[] = PLANS.map((plan) => ({
  name: plan.name,
  title: `everything on, from the first second, under client-go: ${plan.what}`,
  needsReference: true,
  run: (lab) => run(lab, plan),
}));
