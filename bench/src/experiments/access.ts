/**
 * What it costs to know who may do what, and to record it: one decision among 10,000 bindings, a get of a
 * user whom the last of ten roles lets in beside one of system:masters, an audited create beside another.
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { RbacAuthorizer, RoleIndex, type UserInfo } from "@quorate/auth";
import { ApiClient } from "../client/api-client.ts";
import { type Measurement, measure } from "../measure.ts";
import type { Target } from "../target.ts";
import { startQuorate } from "../targets/quorate-target.ts";
import { getWorkload } from "../workloads/index.ts";
import { type Experiment, type Finding, type Lab, settled } from "./experiment.ts";

const BINDINGS = { smoke: 500, full: 10_000 };
const DECISIONS = { smoke: 200, full: 20_000 };
const OPERATIONS = { smoke: 100, full: 10_000 };
const OBJECTS = { smoke: 50, full: 1_000 };
const ROUNDS = { smoke: 1, full: 8 };
const OWN_BINDINGS = 10;
const DECISION_US_MAX = 20;
const GET_RATIO_MAX = 1.1;
const AUDIT_RATIO_MAX = 1.1;

const RBAC = { group: "rbac.authorization.k8s.io", root: "/apis/rbac.authorization.k8s.io/v1" };
const USER = "bench-user";
const POLICY = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n";

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

/** Of the size of a real one; only the last of a user's roles has what is asked for. */
function rulesOf(index: number): readonly Rule[] {
  const narrow = {
    apiGroups: ["apps", "batch"],
    resources: [`things-${index}`, "jobs"],
    verbs: ["get", "list"],
  };
  const all = { apiGroups: ["*"], resources: ["*"], verbs: ["*"] };
  return index === OWN_BINDINGS - 1 ? [narrow, narrow, all] : [narrow, narrow, narrow];
}

const metadata = (name: string, namespace?: string) => ({ name, ...(namespace && { namespace }) });

function role(name: string, rules: readonly Rule[]) {
  return { kind: "ClusterRole", apiVersion: `${RBAC.group}/v1`, metadata: metadata(name), rules };
}

function binding(name: string, roleName: string, user: string, namespace?: string) {
  return {
    kind: namespace ? "RoleBinding" : "ClusterRoleBinding",
    apiVersion: `${RBAC.group}/v1`,
    metadata: metadata(name, namespace),
    roleRef: { apiGroup: RBAC.group, kind: "ClusterRole", name: roleName },
    subjects: [{ apiGroup: RBAC.group, kind: "User", name: user }],
  };
}

/** Microseconds in the least of ten rounds, of users with ten bindings each among all. */
function decisionUs({ size }: Lab): number {
  const index = new RoleIndex();
  for (let i = 0; i < OWN_BINDINGS; i++) index.setRole(role(`r-${i}`, rulesOf(i)) as never);
  const users = BINDINGS[size] / OWN_BINDINGS;
  for (let i = 0; i < BINDINGS[size]; i++) {
    const namespace = i % 2 ? `ns-${i % 100}` : undefined;
    index.setBinding(
      binding(`b-${i}`, `r-${Math.floor(i / users)}`, `user-${i % users}`, namespace) as never,
    );
  }
  const authorizer = new RbacAuthorizer({ index });
  const wanted = { isResource: true, verb: "get", group: "", version: "v1", resource: "secrets" };
  const rest = { subresource: "", name: "a", path: "" };
  let leastMs = Number.POSITIVE_INFINITY;
  for (let round = 0; round < 10; round++) {
    const started = performance.now();
    for (let i = 0; i < DECISIONS[size]; i++) {
      const name = `user-${i % users}`;
      const user: UserInfo = { name, uid: "", groups: ["system:authenticated", "dev"], extra: {} };
      authorizer.authorize(user, { ...wanted, ...rest, namespace: `ns-${i % 100}` });
    }
    leastMs = Math.min(leastMs, performance.now() - started);
  }
  return (leastMs * 1_000) / DECISIONS[size];
}

/** Ten roles for the user, and bindings of others up to the full number. */
async function bind(lab: Lab, { endpoints, credentials }: Target): Promise<void> {
  const api = new ApiClient({ endpoints, credentials, connections: 2, protocol: "h2" });
  const post = (resource: string, body: object) =>
    api.expect({ method: "POST", path: `${RBAC.root}/${resource}`, body: JSON.stringify(body) });
  try {
    for (let i = 0; i < OWN_BINDINGS; i++) {
      await post("clusterroles", role(`bench-${i}`, rulesOf(i)));
      await post("clusterrolebindings", binding(`bench-${i}`, `bench-${i}`, USER));
    }
    const others = Array.from({ length: BINDINGS[lab.size] - OWN_BINDINGS }, (_, index) => index).values();
    const work = async () => {
      for (const i of others) {
        await post("clusterrolebindings", binding(`other-${i}`, `bench-${i % 9}`, `user-${i}`));
      }
    };
    await Promise.all(Array.from({ length: 16 }, work));
  } finally {
    api.close();
  }
}

function runOnce(lab: Lab, target: Target, name: string, round: number): Promise<Measurement> {
  const parameters = {
    objects: name === "get" ? OBJECTS[lab.size] : 0,
    operations: Math.ceil(OPERATIONS[lab.size] * lab.options.share),
  };
  return measure(target, getWorkload(name), { ...lab.options, round, parameters });
}

/**
 * The server's CPU time of one side over the other's, which run in turn. Neighbours on the machine only ever
 * add to it, so the least of the rounds counts.
 */
async function ratioOf(lab: Lab, name: string, one: Target, other: Target): Promise<number> {
  let [oneMs, otherMs] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let round = 1; round <= ROUNDS[lab.size]; round++) {
    const pair = round % 2 ? [one, other] : [other, one];
    for (const [place, target] of pair.entries()) {
      const { serverCpuMsPerOperation: ms } = await runOnce(lab, target, name, round * 2 + place);
      if (target === one) oneMs = Math.min(oneMs, ms);
      else otherMs = Math.min(otherMs, ms);
    }
  }
  return oneMs / otherMs;
}

async function getRatio(lab: Lab, side: Finding["side"]): Promise<number> {
  const target = await lab.starter.start({ side, surface: "api", members: 1 });
  try {
    await bind(lab, target);
    await settled(lab.size);
    lab.note(`gets of a user with ${OWN_BINDINGS} of ${BINDINGS[lab.size]} bindings`);
    return await ratioOf(lab, "get", { ...target, credentials: target.user! }, target);
  } finally {
    await target.stop();
  }
}

async function auditRatio(lab: Lab): Promise<number> {
  const plain = await startQuorate({ members: 1 });
  try {
    const policy = join(plain.dataDirectory, "audit-policy.yaml");
    await writeFile(policy, POLICY);
    const log = join(plain.dataDirectory, "audit.log");
    const extraArgs = ["--audit-policy-file", policy, "--audit-log-path", log];
    const audited = await startQuorate({ members: 1, extraArgs });
    try {
      await settled(lab.size);
      lab.note("creates, with and without a record");
      return await ratioOf(lab, "create", audited, plain);
    } finally {
      await audited.stop();
    }
  } finally {
    await plain.stop();
  }
}

async function run(lab: Lab): Promise<Finding[]> {
  const bindings = BINDINGS[lab.size].toLocaleString("en");
  const finding = (
    side: Finding["side"],
    name: string,
    value: number,
    unit: string,
    most: number,
  ): Finding => ({
    ...{ experiment: "access", side, name, value, unit, most },
  });
  const findings = [
    finding("quorate", `a decision among ${bindings} bindings`, decisionUs(lab), "us", DECISION_US_MAX),
  ];
  for (const side of lab.starter.sidesOf("api")) {
    const name = `get: CPU of a user with ${OWN_BINDINGS} bindings over one of system:masters`;
    findings.push(finding(side, name, await getRatio(lab, side), "x", GET_RATIO_MAX));
  }
  const name = "create: CPU with audit at level Metadata over without";
  return [...findings, finding("quorate", name, await auditRatio(lab), "x", AUDIT_RATIO_MAX)];
}

/** Roles and records. */
export const access: Experiment = { name: "access", title: "what roles and records cost", run };
