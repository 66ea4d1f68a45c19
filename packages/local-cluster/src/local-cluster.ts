/**
 * A cluster on this machine: its files, its certificates, and a process for each member. One command at a
 * time locks the data directory; members left by a killed command are waited for.
 */
import { EventEmitter } from "node:events";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { CodedError, hasCode } from "@quorate/base";
import { ensureClusterCertificates } from "@quorate/cluster-pki/cluster-certificates";
import { writeKubeconfig } from "@quorate/cluster-pki/kubeconfig";
import type { DataDirectory } from "@quorate/disk";
import { checkPortFree } from "@quorate/host/port-probe";
import { DEFAULT_SERVICE_RANGE, kubernetesServiceAddress } from "@quorate/registry/service-address";
import { type ClusterFile, readClusterFile, writeClusterFile } from "./cluster-file.ts";
import { type ClusterLayout, layOut, type MemberLayout } from "./cluster-layout.ts";
import { MemberProcess } from "./member-process.ts";
import { takeStartOrder } from "./start-order.ts";

const ORDERS_MS = 500;
/** How long a member of a killed command may take to end by itself. */
const LEFTOVER_MS = 10_000;
const LEFTOVER_POLL_MS = 50;

/** Which cluster, and how its members run. */
export interface LocalClusterOptions {
  readonly dataDirectory: string;
  /** By default the number recorded in the data directory, or 3 for a new cluster. */
  readonly members?: number | undefined;
  readonly basePort?: number | undefined;
  /** Restart members that die; true by default. */
  readonly restart?: boolean;
  /** Further flags of `quorate serve`, for every member. */
  readonly serveArgs?: readonly string[];
}

interface LocalClusterEvents {
  ready: [member: string];
  leader: [member: string];
  died: [member: string, how: string, restartMs: number | undefined];
  failed: [member: string, message: string, code: string];
  stopped: [member: string];
}

async function isInUse(path: string): Promise<boolean> {
  const { DataDirectory } = await import("@quorate/disk");
  try {
    await (await DataDirectory.open({ path })).close({ asFound: true });
    return false;
  } catch (error) {
    // The member reports any other error when it starts.
    return hasCode(error, "DIRECTORY_LOCKED");
  }
}

async function waitForLeftover({ dataDirectory }: MemberLayout): Promise<void> {
  const text = await readFile(join(dataDirectory, "member.pid"), "utf8").catch(() => "");
  const pid = Number(text.trim());
  if (!Number.isSafeInteger(pid) || pid <= 0) return;
  // After a reboot, or in a new container, the pid may be another process's.
  if (!(await isInUse(dataDirectory))) return;
  const limit = performance.now() + LEFTOVER_MS;
  while (performance.now() < limit) {
    try {
      process.kill(pid, 0);
    } catch {
      return;
    }
    await new Promise((done) => setTimeout(done, LEFTOVER_POLL_MS));
  }
}

/** The processes of one cluster; emits what happens to them. Members end with this process. */
export class LocalCluster extends EventEmitter<LocalClusterEvents> {
  readonly dataDirectory: string;
  readonly layout: ClusterLayout;
  readonly members: readonly MemberProcess[];
  readonly #lock: DataDirectory;
  #leader: string | undefined;
  #isStopping = false;
  #lookForOrders: NodeJS.Timeout | undefined;

  private constructor(
    dataDirectory: string,
    layout: ClusterLayout,
    members: readonly MemberProcess[],
    lock: DataDirectory,
  ) {
    super();
    this.dataDirectory = dataDirectory;
    this.layout = layout;
    this.members = members;
    this.#lock = lock;
    for (const member of members) this.#follow(member);
  }

  /** Locks the data directory and creates the members' files; starts nothing. */
  static async prepare(options: LocalClusterOptions): Promise<LocalCluster> {
    const dataDirectory = resolve(options.dataDirectory);
    const { DataDirectory } = await import("@quorate/disk");
    const lock = await DataDirectory.open({ path: dataDirectory });
    try {
      const clusterFile = layOut({ dataDirectory, members: 1, basePort: 1 }).clusterFile;
      const file = await readClusterFile(clusterFile, options);
      const layout = layOut({ dataDirectory, ...file });
      for (const member of layout.members) await waitForLeftover(member);
      // A cluster that exists keeps its ports.
      const flags = existsSync(clusterFile) ? "--base-port and a new --data-dir" : "--base-port";
      for (const member of layout.members) {
        await checkPortFree(member.host, member.securePort, flags);
        await checkPortFree(member.host, member.peerPort, flags);
      }
      const certificates = await ensureClusterCertificates({
        folder: layout.certificateFolder,
        members: layout.members.map(({ name, host }) => ({ name, hosts: [host] })),
        serviceAddress: kubernetesServiceAddress(DEFAULT_SERVICE_RANGE),
      });
      await writeKubeconfig({
        file: layout.kubeconfigFile,
        authority: certificates.authority,
        admin: certificates.admin,
        members: layout.members,
      });
      await writeClusterFile(clusterFile, file);
      // Discards a restart request left by an earlier run.
      await takeStartOrder(layout);
      const members = layout.members.map(
        (member, index) =>
          new MemberProcess({
            name: member.name,
            args: serveArgs(member, layout, file, certificates, index).concat(options.serveArgs ?? []),
            logFile: member.logFile,
            restart: options.restart ?? true,
          }),
      );
      return new LocalCluster(dataDirectory, layout, members, lock);
    } catch (error) {
      await lock.close();
      throw error;
    }
  }

  /** The leader, as last reported by the members. */
  get leader(): string | undefined {
    return this.#leader;
  }

  /** Starts every member, unless the cluster was stopped meanwhile. */
  start(): void {
    if (this.#isStopping) return;
    for (const member of this.members) member.start();
    this.#lookForOrders ??= setInterval(() => void this.#followOrders(), ORDERS_MS);
  }

  /** Restarts failed members after another command has repaired them. */
  async #followOrders(): Promise<void> {
    const failed = this.members.filter(({ state }) => state === "failed");
    if (failed.length === 0 || !(await takeStartOrder(this.layout))) return;
    if (!this.#isStopping) for (const member of failed) member.start();
  }

  getMember(name: string): MemberProcess {
    const member = this.members.find((one) => one.name === name);
    if (!member) throw new CodedError("MEMBER_UNKNOWN", `no member is called ${name}`);
    return member;
  }

  /**
   * Resolves once every member is ready or has failed, and a majority is ready. Throws CLUSTER_NOT_STARTED
   * with the members' errors if too many have failed or were stopped.
   */
  async untilReady(): Promise<void> {
    for (;;) {
      const down = this.members.filter(({ state }) => state === "failed" || state === "stopped");
      const ready = this.members.filter(({ state }) => state === "ready");
      if (down.length * 2 >= this.members.length) {
        const lines = down.map(({ name, failure }) => `${name}: ${failure ?? this.#logHint(name)}`);
        throw new CodedError("CLUSTER_NOT_STARTED", lines.join("; "));
      }
      if (down.length + ready.length === this.members.length) return;
      await this.#untilChanged();
    }
  }

  #untilChanged(): Promise<void> {
    const events = ["ready", "failed", "died", "stopped"] as const;
    return new Promise((resolve) => {
      const changed = () => {
        for (const event of events) this.off(event, changed);
        resolve();
      };
      for (const event of events) this.on(event, changed);
    });
  }

  #logHint(name: string): string {
    const { logFile } = this.layout.members.find((member) => member.name === name)!;
    return `it has ended, see ${logFile}`;
  }

  /** Stops all members at once, so that each still has a quorum for its final writes. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    clearInterval(this.#lookForOrders);
    await Promise.all(this.members.map((member) => member.stop(true)));
    await this.#lock.close();
  }

  /** Ends all members at once, as a power cut would. */
  async kill(): Promise<void> {
    for (const member of this.members) member.kill("SIGKILL");
    await this.stop();
  }

  #follow(member: MemberProcess): void {
    const { name } = member;
    member.on("ready", () => this.emit("ready", name));
    member.on("leader", (leader) => {
      // A member that is new knows the others by their ids at first.
      if (leader === undefined || leader === this.#leader) return;
      if (!this.members.some((one) => one.name === leader)) return;
      this.#leader = leader;
      this.emit("leader", leader);
    });
    member.on("failed", (message, code) => this.emit("failed", name, message, code));
    member.on("stopped", () => this.emit("stopped", name));
    member.on("died", (how, restartMs) => this.emit("died", name, how, restartMs));
  }
}

function serveArgs(
  member: MemberLayout,
  layout: ClusterLayout,
  file: ClusterFile,
  certificates: Awaited<ReturnType<typeof ensureClusterCertificates>>,
  index: number,
): string[] {
  const { serving, peer } = certificates.members[index]!;
  const flags: Record<string, string | undefined> = {
    name: member.name,
    "data-dir": member.dataDirectory,
    "bind-address": member.host,
    "advertise-address": member.host,
    "secure-port": String(member.securePort),
    "tls-cert-file": serving.certFile,
    "tls-private-key-file": serving.keyFile,
    "client-ca-file": certificates.caFile,
    "requestheader-client-ca-file": certificates.frontProxy.caFile,
    "requestheader-allowed-names": certificates.frontProxy.commonName,
    "proxy-client-cert-file": certificates.frontProxy.certFile,
    "proxy-client-key-file": certificates.frontProxy.keyFile,
    "requestheader-username-headers": "X-Remote-User",
    "requestheader-uid-headers": "X-Remote-Uid",
    "requestheader-group-headers": "X-Remote-Group",
    "requestheader-extra-headers-prefix": "X-Remote-Extra-",
    "kubelet-client-certificate": certificates.kubeletClient?.certFile,
    "kubelet-client-key": certificates.kubeletClient?.keyFile,
    "service-account-key-file": certificates.serviceAccountPublicKeyFile,
    "service-account-signing-key-file": certificates.serviceAccountKeyFile,
    "listen-peer-urls": member.peerUrl,
    "initial-advertise-peer-urls": member.peerUrl,
    "initial-cluster": layout.initialCluster,
    "initial-cluster-token": file.token,
    "peer-cert-file": peer.certFile,
    "peer-key-file": peer.keyFile,
    "peer-trusted-ca-file": certificates.peerCaFile,
  };
  return Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`));
}
