import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ControlPlane, startControlPlane } from "@quorate/testing/control-plane";
import anyTest, { type TestFn } from "ava";
import { runCommand } from "./support/run-command.ts";

const test = anyTest as TestFn<{ readonly folder: string; readonly kubeconfig: string }>;
let plane: ControlPlane;
let folder: string;

test.before(async () => {
  folder = await mkdtemp(join(tmpdir(), "quorate-flow-"));
  plane = await startControlPlane();
  await plane.writeKubeconfig(join(folder, "kubeconfig"));
});

test.beforeEach((t) => {
  t.context = { folder, kubeconfig: `--kubeconfig=${join(folder, "kubeconfig")}` };
});

test.after.always(async () => {
  await plane?.stop();
  await rm(folder, { recursive: true, force: true });
});

const NARROW = `
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: { name: narrow }
spec:
  type: Limited
  limited: { nominalConcurrencyShares: 1, borrowingLimitPercent: 0, limitResponse: { type: Reject } }
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: { name: narrow }
spec:
  priorityLevelConfiguration: { name: narrow }
  matchingPrecedence: 50
  rules:
    - subjects: [{ kind: User, user: { name: jane } }]
      resourceRules: [{ verbs: [list], apiGroups: [""], resources: [pods], namespaces: ["*"] }]
`;

/** A line of an audit log: a list of pods by jane that took `ms`. */
function listed(atMs: number, ms: number): string {
  return JSON.stringify({
    kind: "Event",
    apiVersion: "audit.k8s.io/v1",
    stage: "ResponseComplete",
    requestURI: "/api/v1/namespaces/a/pods?limit=500",
    verb: "list",
    user: { username: "jane", groups: ["system:authenticated"] },
    objectRef: { resource: "pods", namespace: "a", apiVersion: "v1" },
    requestReceivedTimestamp: new Date(atMs).toISOString(),
    stageTimestamp: new Date(atMs + ms).toISOString(),
  });
}

test.serial("it shows levels, their seats, and who takes them up", async (t) => {
  const { code, stdout } = await runCommand(["flow", t.context.kubeconfig]);
  t.is(code, 0);
  t.regex(stdout, /^LEVEL +SEATS +OWN +RUNNING/);
  t.regex(stdout, /^workload-low +0 of \d+ +245 /m);
  t.regex(stdout, /^quorate-admin +exempt +1 /m);
});

test("it explains which rules hold, and which would", async (t) => {
  const config = join(t.context.folder, "narrow.yaml");
  await writeFile(config, NARROW);
  const asked = ["--user=jane", "--verb=list", "--resource=pods", "--namespace=a"];
  const explain = ["flow", "explain", t.context.kubeconfig, ...asked];
  t.regex((await runCommand(explain)).stdout, /^global-default +9900 +global-default +holds$/m);
  const { stdout } = await runCommand([...explain, `--config=${config}`]);
  t.regex(stdout, /^narrow +50 +narrow +holds$/m);
  t.regex(stdout, /rejected at once/);
});

test("it runs a recorded log through another configuration", async (t) => {
  const { folder, kubeconfig } = t.context;
  const [log, config] = [join(folder, "audit.log"), join(folder, "of-log.yaml")];
  await writeFile(config, NARROW);
  // Ten at a time, of which the narrow level has seats for three.
  await writeFile(log, `${Array.from({ length: 10 }, () => listed(1e12, 100)).join("\n")}\n{"cut`);
  const args = ["flow", "explain", kubeconfig, `--audit-log=${log}`, `--config=${config}`, "-o", "json"];
  const { code, stdout, stderr } = await runCommand(args);
  t.is(code, 0, stderr);
  const { now, then } = JSON.parse(stdout);
  t.like(now[0], { schema: "global-default", requests: 10, refused: 0 });
  t.like(then[0], { schema: "narrow", requests: 10, refused: 7 });
});

test("what is wrong with a file is said with its field", async (t) => {
  const config = join(t.context.folder, "wrong.yaml");
  await writeFile(config, NARROW.replace("matchingPrecedence: 50", "matchingPrecedence: -1"));
  const args = [
    "flow",
    "explain",
    t.context.kubeconfig,
    "--user=jane",
    "--resource=pods",
    `--config=${config}`,
  ];
  const { code, stderr } = await runCommand(args);
  t.is(code, 2);
  t.regex(stderr, /FlowSchema narrow: spec\.matchingPrecedence: Invalid value: -1/);
  const missing = await runCommand(["flow", "explain", "--user=jane"]);
  t.regex(missing.stderr, /give --resource/);
});
