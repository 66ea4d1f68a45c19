/**
 * `quorate test-env -- COMMAND`: a control plane of its own for one command, in any language, and gone with
 * it.
 *
 *   quorate test-env --crds config/crd -- go test ./...
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { CodedError, messageOf, textOfFile } from "@quorate/base";
import { integer, list } from "@quorate/server/flag-values";
import type { TracedFault } from "@quorate/testing/fault-trace";
import { type ControlPlane, WEBHOOK_PORT } from "@quorate/testing/plane";
import { Command } from "commander";

interface TestEnvFlags {
  readonly crds: string[];
  readonly objects: string[];
  readonly webhooks: string[];
  readonly webhookPort: number;
  readonly controllers?: string[] | false;
  readonly nodes: number;
  readonly seed: number;
  readonly trace?: string;
  readonly replay?: string;
}

const PASSED_ON = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** As shells say that a program was not found, and that a signal ended it. */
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

/** Writes what a server of webhooks needs, and gives the variables that tell it. */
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
  const folder = await mkdtemp(join(tmpdir(), "quorate-test-env-"));
  try {
    const plane = await startControlPlane({
      ...flags,
      controllers,
      replay: replay ? await readTrace(replay) : undefined,
    });
    try {
      const kubeconfig = join(folder, "kubeconfig");
      await Promise.all([plane.writeKubeconfig(kubeconfig), writeEnvtestAssets(folder, controllers)]);
      // A file that can't be written is told of before the run that it is to keep.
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
  return new Command("test-env")
    .description("run a command beside a control plane of its own: KUBECONFIG and KUBEBUILDER_ASSETS are set")
    .argument("[command...]", "what to run, behind --")
    .option("--crds <files>", "definitions of custom resources: files, folders, charts or URLs", list, [])
    .option("--objects <files>", "objects to begin with: files, folders, charts or URLs", list, [])
    .option("--nodes <number>", "nodes that run pods as if", integer(0, 100), 0)
    .option("--controllers <names>", "as of quorate serve, also for envtest's servers (default: all)", list)
    .option("--no-controllers", "run none, for suites that count on garbage and namespaces staying")
    .option("--webhooks <files>", "webhook configurations, whose services are led to loopback", list, [])
    .option("--webhook-port <port>", "where the command serves them", integer(1, 65_535), WEBHOOK_PORT)
    .option("--seed <number>", "of the faults that come by chance", integer(0), 1)
    .option("--trace <file>", "write the faults that were given to this file")
    .option("--replay <file>", "give the faults of such a file again, and no others")
    .action(testEnv);
}
