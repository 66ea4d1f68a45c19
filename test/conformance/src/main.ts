/**
 * `npm run conformance`. It runs twice: on the host it downloads and builds, and starts itself in a sandbox
 * without a network; there it starts the cluster and the tests.
 */
import { mkdirSync, mkdtempSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { messageOf } from "@quorate/base";
import { KUBERNETES_RELEASE } from "@quorate/base/kubernetes-version";
import { CLUSTER_PROGRAMS, startCluster } from "./cluster/cluster.ts";
import { printIdleWrites } from "./cluster/idle-writes.ts";
import { killMembersInTurn } from "./cluster/kill-members.ts";
import { IMAGE_PROGRAMS, imageSources } from "./images/test-images.ts";
import { parseOptions } from "./options.ts";
import { cached } from "./rig/cache.ts";
import { type CommandLine, note, run } from "./rig/command.ts";
import { programsIn } from "./rig/go-programs.ts";
import { machinePackages, sandboxPath } from "./rig/machine.ts";
import { checkSandboxSupport, findSandboxDirectory, runInSandbox } from "./rig/sandbox.ts";
import { pendingTests, readResults, summarize } from "./suite/results.ts";
import { runTests } from "./suite/run-tests.ts";
import { parseTestList, selectTests } from "./suite/selection.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const DAY_MS = 86_400_000;

const options = parseOptions(process.argv);
const programs = programsIn(options.programs);
const runsTests = !options.clusterOnly && options.idle === undefined;
// A test that passed without kills says nothing about a run with them.
const runName = options.killMembers ? `${options.server}-killed` : options.server;
const results = resolve(options.results ?? join(ROOT, "test/conformance/results"), runName);

async function selectedTests(): Promise<string[]> {
  const list = await cached(`tests-${KUBERNETES_RELEASE}.json`, async (path) => {
    const output = await run([await programs("e2e.test"), "--list-tests"]);
    await writeFile(path, JSON.stringify(parseTestList(output)));
  });
  const tests = selectTests(JSON.parse(await readFile(list, "utf8")) as string[], options);
  if (tests.length === 0) throw new Error("no conformance test matches --focus, --skip and --part");
  return tests;
}

async function prepareAndRun(): Promise<number> {
  checkSandboxSupport();
  await machinePackages();
  await imageSources();
  for (const name of CLUSTER_PROGRAMS) await programs(name);
  if (runsTests) for (const name of [...IMAGE_PROGRAMS, "ginkgo" as const]) await programs(name);
  if (options.server === "kube-apiserver") await Promise.all([programs("etcd"), programs("kube-apiserver")]);
  mkdirSync(results, { recursive: true });
  const directory = mkdtempSync(join(results, "run-"));
  note(`logs are in ${directory}/logs`);
  return runInSandbox(directory);
}

async function onHost(): Promise<number> {
  if (!runsTests) return prepareAndRun();
  const tests = await selectedTests();
  const hasPending = () => pendingTests(tests, readResults(results)).length > 0;
  const code = hasPending() && !options.report ? await prepareAndRun() : 0;
  process.stdout.write(`\nResults in ${results}:\n${summarize(tests, readResults(results))}\n`);
  return code || (hasPending() ? 1 : 0);
}

async function inSandbox(): Promise<number> {
  const quorate: CommandLine = options.quorate
    ? [resolve(options.quorate)]
    : [process.execPath, join(ROOT, "packages/quorate/bin/quorate.mjs")];
  const { kubeconfig, members } = await startCluster({ server: options.server, quorate, programs });
  const kubectl: CommandLine = [await programs("kubectl"), `--kubeconfig=${kubeconfig}`];
  note(`the cluster is ready: ${sandboxPath("enter")} ${kubectl.join(" ")}`);
  const work = async () => {
    if (options.idle !== undefined) return printIdleWrites(kubectl, members[0]!.machine, options.idle);
    if (options.clusterOnly) return sleep(DAY_MS);
    for (let attempt = 1; attempt <= options.attempts; attempt++) {
      const tests = pendingTests(await selectedTests(), readResults(results));
      if (tests.length === 0) return;
      note(`running ${tests.length} tests (attempt ${attempt})`);
      const parallel = Math.max(2, Math.min(options.parallel, tests.length));
      await runTests(tests, { programs, kubeconfig, results, parallel });
    }
  };
  await Promise.race([work(), ...(options.killMembers ? [killMembersInTurn(members)] : [])]);
  return 0;
}

try {
  process.exit(await (findSandboxDirectory() === undefined ? onHost() : inSandbox()));
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exit(1);
}
