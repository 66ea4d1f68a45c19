/**
 * `quorate test-env -- COMMAND`: a temporary control plane for one test command, in any language.
 *
 *   quorate test-env --crds config/crd -- go test ./...
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { CodedError, messageOf, textOfFile } from "@quorate/base";
import { integer, list } from "@quorate/server/flag-values";
import type { ServedApiFlags } from "@quorate/server/read-served-api";
import type { TracedFault } from "@quorate/testing/fault-trace";
import { type ControlPlane, WEBHOOK_PORT } from "@quorate/testing/plane";
import { Command } from "commander";
import { addServedApiOptions, servedApiArgs } from "./served-api-options.ts";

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
/** The shell's exit codes for a missing program and for death by signal. */
const NOT_FOUND = 127;
const SIGNALLED = 128;

/** The exit code of the command, which gets our signals. */
function run(command: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  return new Promise((resolve, reject) => {
    const child: ChildProcess = spawn(command, args, { stdio: "inherit", env });
    const forward = (signal: NodeJS.Signals) => child.kill(signal);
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
      resolve(code ?? SIGNALLED + (signal === null ? 0 : constants.signals[signal]));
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

async function testEnv(words: readonly string[], { trace, replay, ...flags }: TestEnvFlags): Promise<void> {
  const [command, ...args] = words;
  if (command === undefined) {
    throw new CodedError("BAD_FLAGS", "say what to run, as in: quorate test-env -- go test ./...");
  }
  const [{ startControlPlane }, { writeEnvtestAssets }] = await Promise.all([
    import("@quorate/testing/control-plane"),
    import("@quorate/testing/envtest-assets"),
  ]);
  // A list without a star runs only what it names.
  const controllers = flags.controllers === false ? ["-garbage-collector-controller"] : flags.controllers;
  const { kubernetesVersion, serveFlag, ...options } = flags;
  const folder = await mkdtemp(join(tmpdir(), "quorate-test-env-"));
  try {
    const plane = await startControlPlane({
      ...options,
      version: kubernetesVersion,
      flags: serveFlag,
      controllers,
      replay: replay ? await readTrace(replay) : undefined,
    }).catch((error: Error) => {
      // A rejected object is the user's mistake, so it is shown without a stack frame.
      throw error.name === "ApiError" ? new CodedError("BAD_MANIFEST", error.message) : error;
    });
    try {
      const kubeconfig = join(folder, "kubeconfig");
      await Promise.all([
        plane.writeKubeconfig(kubeconfig),
        writeEnvtestAssets(folder, controllers, [...servedApiArgs(flags), ...(serveFlag ?? [])]),
      ]);
      // An unwritable trace file is reported before the run, not after it.
      await writeTrace(trace, plane);
      const webhooks = flags.webhooks.length > 0 && (await forWebhooks(plane, folder, flags.webhookPort));
      const env = { ...process.env, ...webhooks, KUBECONFIG: kubeconfig, KUBEBUILDER_ASSETS: folder };
      process.exitCode = await run(command, args, env);
      await writeTrace(trace, plane);
      const { length } = plane.faults.missed;
      if (length > 0) process.stderr.write(`quorate: --replay: faults whose request never came: ${length}\n`);
    } finally {
      await plane.stop();
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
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
  return addServedApiOptions(command).action(testEnv);
}
