/**
 * `--real-controllers`: kube-controller-manager and kube-scheduler from the PATH, as child processes that
 * listen on no port. One that exits later, as when it loses its Lease, is restarted with the next API server.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, type Log, messageOf } from "@quorate/base";
import { ApiClient } from "@quorate/client";
import { renderKubeconfig } from "@quorate/cluster-pki/kubeconfig";

/** The cluster that they control. */
export interface RealControllersOptions {
  /** The API servers, and an administrator's credentials as PEM. */
  readonly access: { url: string; urls: readonly string[]; ca: string; cert: string; key: string };
  /** The nodes that must be schedulable before they count as started. */
  readonly nodes: readonly string[];
  /** For their kubeconfigs and logs. */
  readonly folder: string;
  /** Ends the wait for them; the caller still stops them. */
  readonly signal?: AbortSignal | undefined;
  readonly log: Log;
}

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
/** After a restart of the cluster, the old Leases take 15 s to expire. */
const START_MS = 90_000;
const POLL_MS = 200;
const RESTART_MS = 1_000;
const LOG_LINES = 5;

class Component {
  readonly name: string;
  readonly logFile: string;
  /** Why its process ended last. */
  failure: string | undefined;
  readonly #options: RealControllersOptions;
  readonly #stopped = new AbortController();
  readonly #ran: Promise<void>;
  #child: ChildProcess | undefined;

  constructor(name: string, args: readonly string[], options: RealControllersOptions) {
    this.name = name;
    this.logFile = join(options.folder, `${name}.log`);
    this.#options = options;
    this.#ran = this.#keepRunning(args);
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    // They keep no state, and a graceful stop may wait for the API server.
    this.#child?.kill("SIGKILL");
    await this.#ran;
  }

  async #keepRunning(args: readonly string[]): Promise<void> {
    const { access, folder, log } = this.#options;
    const { signal } = this.#stopped;
    for (let run = 0; !signal.aborted; run++) {
      const file = join(folder, `${this.name}.kubeconfig`);
      const members = [{ name: "local", endpoint: access.urls[run % access.urls.length]! }];
      const admin = { certificate: access.cert, key: access.key };
      this.failure = await writeFile(file, renderKubeconfig({ authority: access.ca, admin, members }), {
        mode: 0o600,
      })
        .then(() => (signal.aborted ? "" : this.#run([`--kubeconfig=${file}`, "--secure-port=0", ...args])))
        .catch((error: NodeJS.ErrnoException) =>
          error.code === "ENOENT" ? "is not on the PATH" : messageOf(error),
        );
      if (!signal.aborted) log("warn", `${this.name} ${this.failure}`, { logFile: this.logFile });
      await delay(RESTART_MS, undefined, { signal }).catch(() => {});
    }
  }

  #run(args: readonly string[]): Promise<string> {
    const output = openSync(this.logFile, "a");
    const child = spawn(this.name, args, { stdio: ["ignore", output, output] });
    closeSync(output);
    this.#child = child;
    return new Promise((resolve, reject) => {
      child.on("error", reject).on("exit", (code, signal) => resolve(`exited with ${code ?? signal}`));
    });
  }
}

async function throwIfFailed({ name, failure, logFile }: Component): Promise<void> {
  if (failure === undefined) return;
  const lines = (await readFile(logFile, "utf8").catch(() => "")).trimEnd().split("\n").slice(-LOG_LINES);
  throw new CodedError("BAD_FLAGS", `real controllers: ${name} ${failure}\n${lines.join("\n")}`.trimEnd());
}

/** Resolves once both lead and the nodes are schedulable. Rejects with BAD_FLAGS if one cannot run. */
export async function startRealControllers(
  options: RealControllersOptions,
): Promise<{ stop(): Promise<void> }> {
  const { access, nodes, folder } = options;
  const rootCa = join(folder, "ca.crt");
  await writeFile(rootCa, access.ca);
  const api = new ApiClient(access, { backoffMs: [] });
  const specOf = async (path: string) => (await api.call("GET", path).catch(() => undefined))?.spec;
  const holderOf = async (name: string) => (await specOf(`${LEASES}/${name}`))?.["holderIdentity"];
  const names = ["kube-controller-manager", "kube-scheduler"] as const;
  const formerHolders = await Promise.all(names.map(holderOf));
  // It creates this folder, by default below /usr/libexec.
  const plugins = join(folder, "volume-plugins");
  const components = [
    new Component(names[0], [`--root-ca-file=${rootCa}`, `--flex-volume-plugin-dir=${plugins}`], options),
    new Component(names[1], [], options),
  ];
  const stop = async () => void (await Promise.all(components.map((one) => one.stop())));
  const isStarted = async (): Promise<boolean> => {
    const holders = await Promise.all(names.map(holderOf));
    if (holders.some((holder, at) => !holder || holder === formerHolders[at])) return false;
    const specs = await Promise.all(nodes.map((node) => specOf(`/api/v1/nodes/${node}`)));
    const taints = specs.flatMap((spec) => (spec?.["taints"] ?? []) as { key: string }[]);
    return taints.every(({ key }) => key !== "node.kubernetes.io/not-ready");
  };
  try {
    for (const endMs = performance.now() + START_MS; !(await isStarted()); await delay(POLL_MS)) {
      if (options.signal?.aborted) break;
      for (const component of components) await throwIfFailed(component);
      if (performance.now() < endMs) continue;
      const within = `within ${START_MS / 1000} s`;
      throw new CodedError("BAD_FLAGS", `real controllers: not ready ${within}; their logs are in ${folder}`);
    }
    return { stop };
  } catch (error) {
    await stop();
    throw error;
  } finally {
    api.close();
  }
}
