/**
 * `quorate test-env -- COMMAND`: a temporary control plane for one test command, in any language.
 *
 *   quorate test-env --crds config/crd -- go test ./...
 *   quorate test-env --kubernetes-version 1.35,1.36,1.37 -- go test ./...
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { CodedError, messageOf, textOfFile } from "@quorate/base";
import { KUBERNETES, versionText } from "@quorate/base/kubernetes-version";
import { SAME_REQUEST_MS } from "@quorate/host/stop-signals";
import { isAtTerminal } from "@quorate/host/terminal";
import { readRelease } from "@quorate/server/effective-version";
import { integer, list } from "@quorate/server/flag-values";
import type { ServedApiFlags } from "@quorate/server/read-served-api";
import type { TracedFault } from "@quorate/testing/fault-trace";
import { type ControlPlane, WEBHOOK_PORT } from "@quorate/testing/plane";
import { Command } from "commander";
import { addServedApiOptions, servedApiArgs } from "./served-api-options.ts";
import { readApiUses, renderApiUses, renderResults, type VersionRun } from "./test-env-report.ts";

interface TestEnvFlags extends ServedApiFlags {
  readonly crds: string[];
  readonly objects: string[];
  readonly webhooks: string[];
  readonly webhookPort: number;
  readonly controllers?: string[] | false;
  readonly nodes: number;
  readonly realControllers: boolean;
  readonly seed: number;
  readonly serveFlag?: string[];
  readonly trace?: string;
  readonly replay?: string;
}

const PASSED_ON = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** A SIGINT from `kill` looks like Ctrl-C, and must still reach the command. */
const LATE_INTERRUPT_MS = 10_000;
/** The shell's exit codes for a missing program and for death by signal. */
const NOT_FOUND = 127;
const SIGNALLED = 128;

function codeOfSignal(signal: NodeJS.Signals | null): number {
  return SIGNALLED + (signal === null ? 0 : constants.signals[signal]);
}

/** The exit code of the command, which gets our signals. */
function run(command: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  return new Promise((resolve, reject) => {
    const child: ChildProcess = spawn(command, args, { stdio: "inherit", env });
    let interruptedAt: number | undefined;
    const forward = (signal: NodeJS.Signals) => {
      // The command has got the terminal's Ctrl-C itself, and test runners skip their cleanup at a second.
      if (signal === "SIGINT" && isAtTerminal) {
        if (interruptedAt === undefined) setTimeout(() => child.kill(signal), LATE_INTERRUPT_MS).unref();
        interruptedAt ??= performance.now();
        if (performance.now() - interruptedAt < SAME_REQUEST_MS) return;
      }
      child.kill(signal);
    };
    for (const signal of PASSED_ON) process.on(signal, forward);
    const done = () => {
      for (const signal of PASSED_ON) process.off(signal, forward);
    };
    child.on("error", (error: NodeJS.ErrnoException) => {
      done();
      if (error.code !== "ENOENT") return reject(error);
      process.stderr.write(`quorate: ${command}: there is no such program\n`);
      resolve(NOT_FOUND);
    });
    child.on("exit", (code, signal) => {
      done();
      resolve(code ?? codeOfSignal(signal));
    });
  });
}

async function readTrace(file: string): Promise<TracedFault[]> {
  try {
    return JSON.parse(textOfFile(await readFile(file)));
  } catch (error) {
    throw new CodedError("BAD_FLAGS", `--replay ${file} is no file of --trace: ${messageOf(error)}`);
  }
}

async function writeTrace(file: string | undefined, { faults }: ControlPlane): Promise<void> {
  if (file === undefined) return;
  const lines = faults.trace.map((fault) => `\n${JSON.stringify(fault)}`);
  await writeFile(file, `[${lines.join(",")}\n]\n`).catch((error: unknown) => {
    throw new CodedError("BAD_FLAGS", `--trace ${file} can't be written: ${messageOf(error)}`);
  });
}

/**
 * Writes the webhook server's certificate files, and returns the environment variables that point to them.
 */
async function forWebhooks(plane: ControlPlane, folder: string, port: number): Promise<NodeJS.ProcessEnv> {
  const { certificate, key } = await plane.issueServer();
  await writeFile(join(folder, "tls.crt"), certificate);
  await writeFile(join(folder, "tls.key"), key, { mode: 0o600 });
  return { QUORATE_WEBHOOK_CERT_DIR: folder, QUORATE_WEBHOOK_PORT: String(port) };
}

/** One run: what to start, and where its files go. */
interface Run {
  readonly command: string;
  readonly args: readonly string[];
  readonly version: string;
  readonly folder: string;
  /** The file of --deprecated-api-log. */
  readonly apiLog: string;
  /** Aborted by a signal, with its name as the reason. */
  readonly interrupt: AbortSignal;
}

/** Resolves with the command's exit code; rejects if the control plane can't start. */
async function runOnPlane(
  { command, args, version, folder, apiLog, interrupt }: Run,
  { trace, replay, ...flags }: TestEnvFlags,
): Promise<number> {
  const [{ startControlPlane }, { writeEnvtestAssets }] = await Promise.all([
    import("@quorate/testing/control-plane"),
    import("@quorate/testing/envtest-assets"),
  ]);
  // A list without a star runs only what it names.
  const controllers = flags.controllers === false ? ["-garbage-collector-controller"] : flags.controllers;
  const { kubernetesVersion, serveFlag, ...options } = flags;
  const plane = await startControlPlane({
    ...options,
    version: kubernetesVersion,
    flags: serveFlag,
    controllers,
    deprecatedApiLog: apiLog,
    replay: replay ? await readTrace(replay) : undefined,
  }).catch((error: Error) => {
    // A rejected object is the user's mistake, so it is shown without a stack frame.
    throw error.name === "ApiError" ? new CodedError("BAD_MANIFEST", error.message) : error;
  });
  try {
    const kubeconfig = join(folder, "kubeconfig");
    const serveArgs = [...servedApiArgs(flags), `--deprecated-api-log=${apiLog}`, ...(serveFlag ?? [])];
    await Promise.all([
      plane.writeKubeconfig(kubeconfig),
      writeEnvtestAssets(folder, controllers, serveArgs),
    ]);
    // An unwritable trace file is reported before the run, not after it.
    await writeTrace(trace, plane);
    const webhooks = flags.webhooks.length > 0 && (await forWebhooks(plane, folder, flags.webhookPort));
    if (interrupt.aborted) return codeOfSignal(interrupt.reason);
    const own = { KUBECONFIG: kubeconfig, KUBEBUILDER_ASSETS: folder, QUORATE_KUBERNETES_VERSION: version };
    const code = await run(command, args, { ...process.env, ...webhooks, ...own });
    await writeTrace(trace, plane);
    const { length } = plane.faults.missed;
    if (length > 0) process.stderr.write(`quorate: --replay: faults whose request never came: ${length}\n`);
    return code;
  } finally {
    await plane.stop();
  }
}

/** Calls `runAs`, which returns the result, with a temporary folder, and collects the APIs that were used. */
async function recordRun(
  given: Omit<Run, "folder" | "apiLog">,
  runAs: (run: Run) => Promise<string>,
): Promise<VersionRun> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-test-env-"));
  try {
    const [apiLog, began] = [join(folder, "deprecated-apis.jsonl"), performance.now()];
    const result = await runAs({ ...given, folder, apiLog });
    const seconds = (performance.now() - began) / 1_000;
    return { version: given.version, result, seconds, uses: await readApiUses(apiLog) };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Goes on after a failure, and stops at a signal. The exit code is that of the first failure. */
async function runOnEach(
  versions: readonly string[],
  given: Pick<Run, "command" | "args" | "interrupt">,
  flags: TestEnvFlags,
): Promise<number> {
  const { interrupt } = given;
  const runs: VersionRun[] = [];
  let exitCode = 0;
  const runAs = async (one: Run): Promise<string> => {
    process.stderr.write(`quorate: Kubernetes ${one.version}\n`);
    try {
      const code = await runOnPlane(one, { ...flags, kubernetesVersion: one.version });
      exitCode ||= code;
      return interrupt.aborted ? "interrupted" : code === 0 ? "passed" : `failed (exit code ${code})`;
    } catch (error) {
      exitCode ||= 1;
      return `failed to start: ${messageOf(error)}`;
    }
  };
  for (const version of versions) {
    const skipped = { version, result: "skipped", uses: [] };
    runs.push(interrupt.aborted ? skipped : await recordRun({ ...given, version }, runAs));
  }
  const apis = renderApiUses(runs) || "No deprecated or removed API was used.\n";
  process.stdout.write(`\n${renderResults(runs)}\n${apis}`);
  return interrupt.aborted ? codeOfSignal(interrupt.reason) : exitCode;
}

/** Throws BAD_FLAGS before anything runs. */
function versionsOf({ kubernetesVersion, trace }: TestEnvFlags): string[] {
  const minors = kubernetesVersion
    ? kubernetesVersion.split(",").map((text) => readRelease(text))
    : [KUBERNETES.minor];
  const versions = [...new Set(minors)].map(versionText);
  if (trace === undefined || versions.length === 1) return versions;
  throw new CodedError("BAD_FLAGS", "--trace records one run: give one --kubernetes-version");
}

async function testEnv(words: readonly string[], flags: TestEnvFlags): Promise<void> {
  const [command, ...args] = words;
  if (command === undefined) {
    throw new CodedError("BAD_FLAGS", "say what to run, as in: quorate test-env -- go test ./...");
  }
  const versions = versionsOf(flags);
  const interrupt = new AbortController();
  // Only once: outside of the command, a second signal ends the process.
  for (const signal of PASSED_ON) process.once(signal, () => interrupt.abort(signal));
  const given = { command, args, interrupt: interrupt.signal };
  if (versions.length > 1) {
    process.exitCode = await runOnEach(versions, given, flags);
    return;
  }
  const version = versions[0]!;
  const kubernetesVersion = flags.kubernetesVersion && version;
  const only = await recordRun({ ...given, version }, async (one) => {
    process.exitCode = await runOnPlane(one, { ...flags, kubernetesVersion });
    return "";
  });
  if (kubernetesVersion) process.stderr.write(renderApiUses([only]));
}

/** The command. */
export function testEnvCommand(): Command {
  const command = new Command("test-env")
    .description("run a command with a temporary control plane; sets KUBECONFIG and KUBEBUILDER_ASSETS")
    .argument("[command...]", "the command to run, after --")
    .option("--crds <files>", "CRDs to install: files, folders, charts or URLs", list, [])
    .option("--objects <files>", "objects to create first: files, folders, charts or URLs", list, [])
    .option("--nodes <number>", "number of simulated nodes", integer(0, 100), 0)
    .option(
      "--real-controllers",
      "with --nodes: run kube-controller-manager and kube-scheduler from the PATH",
      false,
    )
    .option("--controllers <names>", "as in quorate serve, also for envtest's servers (default: all)", list)
    .option(
      "--no-controllers",
      "run no controllers, for suites that expect no garbage collection or namespace deletion",
    )
    .option("--webhooks <files>", "webhook configurations; their Services are routed to loopback", list, [])
    .option(
      "--webhook-port <port>",
      "port on which the command serves the webhooks",
      integer(1, 65_535),
      WEBHOOK_PORT,
    )
    .option(
      "--serve-flag <flag>",
      "a flag of quorate serve, as in --serve-flag=--event-ttl=5m; may be repeated",
      (flag: string, before: string[] = []) => [...before, flag],
    )
    .option("--seed <number>", "seed of the random faults", integer(0), 1)
    .option("--trace <file>", "record the injected faults in this file")
    .option("--replay <file>", "inject exactly the faults of a --trace file");
  return addServedApiOptions(
    command,
    "Kubernetes releases, such as 1.35,1.36: the command runs once for each",
  ).action(testEnv);
}
