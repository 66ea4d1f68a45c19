/**
 * A machine in the sandbox: its own namespaces, cgroups, host name and address. It sees the host's files,
 * but has its own /etc, /usr, /opt, /run, /var/lib and /var/log.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hasEnded, type ServerChild, startChild, untilReady } from "@quorate/bench/child";
import { type CommandLine, type RunOptions, run } from "./command.ts";
import { unpackPackages } from "./debian-packages.ts";
import { findSandboxDirectory, GATEWAY, namespaces } from "./sandbox.ts";

const PACKAGES = ["containerd", "runc", "containernetworking-plugins", "iptables"];
const START_MS = 120_000;

/** The Debian packages that machines have in their /usr. Call it once before entering the sandbox. */
export function machinePackages(): Promise<string> {
  return unpackPackages("host", PACKAGES);
}

/** A path in the sandbox's work directory. */
export function sandboxPath(...parts: string[]): string {
  const directory = findSandboxDirectory();
  if (directory === undefined) throw new Error("this runs only in a sandbox");
  return join(directory, ...parts);
}

/** Starts a program that runs until the sandbox ends; its output goes to `logs/NAME.log`. */
export function startDaemon(name: string, [program, ...args]: CommandLine): ServerChild {
  const child = startChild(program, args, sandboxPath("logs", `${name}.log`));
  child.process.unref();
  return child;
}

/** See the top of this file. `state/NAME/enter COMMAND` runs a command on it. */
export class Machine {
  readonly name: string;
  readonly address: string;
  /** For its files; the same path on the machine and in the sandbox. */
  readonly directory: string;
  readonly #init: ServerChild;

  private constructor(name: string, address: string, packages: string) {
    this.name = name;
    this.address = address;
    this.directory = sandboxPath("state", name);
    mkdirSync(this.directory);
    this.#init = startDaemon(`${name}-init`, namespaces("machine", name, this.directory, packages));
  }

  /** Starts a machine with an address in the gateway's /24. */
  static async start(name: string, address: string): Promise<Machine> {
    const machine = new Machine(name, address, await machinePackages());
    const isUp = async () => existsSync(join(machine.directory, "ready"));
    await untilReady(machine.#init, `machine ${name}`, START_MS, isUp);
    const peer = ["peer", "name", "eth0", "netns", String(machine.#init.pid)];
    await run(["ip", "link", "add", name, "up", "master", "lan", "type", "veth", ...peer]);
    const input = `address add ${address}/24 dev eth0\nlink set eth0 up\nroute add default via ${GATEWAY}\n`;
    await machine.run(["ip", "-batch", "-"], { input });
    const enter = `#!/bin/sh\nexec ${machine
      .#enter([])
      .map((word) => JSON.stringify(word))
      .join(" ")} "$@"\n`;
    writeFileSync(join(machine.directory, "enter"), enter, { mode: 0o755 });
    return machine;
  }

  /** Runs a command to its end and returns its stdout. */
  run(command: CommandLine, options?: RunOptions): Promise<string> {
    return run(this.#enter(command), options);
  }

  /** Writes a file at a path as the machine sees it, with its parent directories. */
  async writeFile(path: string, input: string): Promise<void> {
    await this.run(["sh", "-c", 'mkdir -p "$(dirname "$0")" && cat > "$0"', path], { input });
  }

  /** Starts a program that logs to `logs/MACHINE-NAME.log`. */
  startDaemon(name: string, command: CommandLine): ServerChild {
    return startDaemon(`${this.name}-${name}`, this.#enter(command));
  }

  /** Sends SIGKILL to a program of `startDaemon`, and waits until it has ended. */
  async kill(daemon: ServerChild): Promise<void> {
    if (hasEnded(daemon.process)) throw new Error(`the process had already exited: see ${daemon.logFile}`);
    // The daemon's process is nsenter, which waits for the program.
    process.kill(Number.parseInt(await run(["pgrep", "--parent", String(daemon.pid)]), 10), "SIGKILL");
    await daemon.stop();
  }

  #enter(command: readonly string[]): CommandLine {
    return namespaces("enter", String(this.#init.pid), ...command);
  }
}
