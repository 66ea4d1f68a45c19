/**
 * `quorate test-env -- COMMAND`: a control plane of its own for one command, in any language, and gone with
 * it.
 *
 *   quorate test-env --crds config/crd -- go test ./...
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { Command } from "commander";
import { integer, list } from "../flags/flag-values.ts";

interface TestEnvFlags {
  readonly crds: string[];
  readonly objects: string[];
  readonly nodes: number;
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

async function testEnv(words: readonly string[], { crds, objects, nodes }: TestEnvFlags): Promise<void> {
  const [command, ...args] = words;
  if (command === undefined) {
    throw new CodedError("BAD_FLAGS", "say what to run, as in: quorate test-env -- go test ./...");
  }
  const [{ startControlPlane }, { writeEnvtestAssets }] = await Promise.all([
    import("../control-plane.ts"),
    import("../testing/envtest-assets.ts"),
  ]);
  const folder = await mkdtemp(join(tmpdir(), "quorate-test-env-"));
  try {
    const plane = await startControlPlane({ crds, objects, nodes });
    try {
      const kubeconfig = join(folder, "kubeconfig");
      await Promise.all([plane.writeKubeconfig(kubeconfig), writeEnvtestAssets(folder)]);
      const env = { ...process.env, KUBECONFIG: kubeconfig, KUBEBUILDER_ASSETS: folder };
      process.exitCode = await run(command, args, env);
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
    .option("--crds <files>", "definitions of custom resources: files, folders or URLs", list, [])
    .option("--objects <files>", "objects to begin with: files, folders or URLs", list, [])
    .option("--nodes <number>", "nodes that run pods as if", integer(0, 100), 0)
    .action(testEnv);
}
