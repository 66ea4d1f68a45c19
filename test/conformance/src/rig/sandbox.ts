/**
 * The outermost namespaces and cgroups. Their network has no interface to the host, and when their first
 * process ends, the kernel ends all others and removes their mounts and interfaces.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type CommandLine, run, waitFor } from "./command.ts";

const SCRIPT = fileURLToPath(new URL("./namespaces.sh", import.meta.url));
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** Machines have their own of these, so they would not see a work directory there. */
const HIDDEN = /^\/(run|var\/lib|var\/log|opt)(\/|$)/;

/** The sandbox's own address on the bridge that joins its machines. */
export const GATEWAY = "10.77.0.1";

/** A command of namespaces.sh. */
export function namespaces(...args: string[]): CommandLine {
  return ["bash", SCRIPT, ...args];
}

/** The work directory if this process was started by `runInSandbox`. */
export function findSandboxDirectory(): string | undefined {
  return process.env.QUORATE_SANDBOX;
}

/** Throws, with the fix, if this machine can't run a sandbox. */
export function checkSandboxSupport(): void {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    throw new Error("real nodes need Linux namespaces: run this as root on Debian 12");
  if (!/^\d+:memory:/m.test(readFileSync("/proc/self/cgroup", "utf8")))
    throw new Error("real nodes need cgroup v1 here: boot with systemd.unified_cgroup_hierarchy=0");
}

/**
 * Runs this program again, with the same arguments, in a new sandbox, and returns its exit code. The work
 * directory must not be in use; all in it but `logs` is removed at the end. Until then, `enter COMMAND` in it
 * runs a command in the sandbox.
 */
export async function runInSandbox(directory: string): Promise<number> {
  checkSandboxSupport();
  const state = join(directory, "state");
  mkdirSync(join(directory, "logs"), { recursive: true });
  if (HIDDEN.test(realpathSync(directory)))
    throw new Error(
      `${directory} is hidden from the nodes: choose one outside /run, /opt, /var/lib, /var/log`,
    );
  mkdirSync(state);
  const cgroup = `quorate-${process.pid}`;
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const [program, ...args] = namespaces("sandbox", cgroup, GATEWAY, ...self);
  const child = spawn(program, args, {
    stdio: ["ignore", "inherit", "inherit"],
    env: { ...process.env, QUORATE_SANDBOX: directory },
  });
  const stop = () => child.kill("SIGKILL");
  for (const signal of SIGNALS) process.on(signal, stop);
  const enter = `#!/bin/sh\nexec bash ${JSON.stringify(SCRIPT)} enter ${child.pid} "$@"\n`;
  writeFileSync(join(directory, "enter"), enter, { mode: 0o755 });
  const [code] = (await once(child, "exit")) as [number | null];
  // A cgroup can be removed only when it is empty, so this also waits for the last process.
  await waitFor("the sandbox's processes to end", () => run(namespaces("remove-cgroups", cgroup)));
  for (const path of [state, join(directory, "enter")]) rmSync(path, { recursive: true, force: true });
  for (const signal of SIGNALS) process.off(signal, stop);
  return code ?? 130;
}
