/** Three members: of Quorate, or of kube-apiserver and etcd. Both get the same flags, close to kubeadm's. */
import { writeFile } from "node:fs/promises";
import { type ServerChild, untilReady } from "@quorate/bench/child";
import type { CommandLine } from "../rig/command.ts";
import type { Programs } from "../rig/go-programs.ts";
import type { Machine } from "../rig/machine.ts";
import { MEMBERS, SERVICE_CIDR, STORE_URL } from "./addresses.ts";
import { isApiServerReady, pkiFile } from "./credentials.ts";

const START_MS = 600_000;

/** Which API server and store run. */
export type Server = "quorate" | "kube-apiserver";

/** How to start the members. */
export interface ControlPlaneOptions {
  readonly server: Server;
  readonly quorate: CommandLine;
  readonly programs: Programs;
}

/** A member of the control plane. */
export interface Member {
  readonly machine: Machine;
  /** Sends SIGKILL to its processes. */
  kill(): Promise<void>;
  /** Starts it on its data, and waits until it is ready. */
  start(): Promise<void>;
}

function apiServerFlags({ name, address }: Machine): string[] {
  return [
    `--advertise-address=${address}`,
    "--allow-privileged=true",
    "--authorization-mode=Node,RBAC",
    "--enable-admission-plugins=NodeRestriction",
    `--service-cluster-ip-range=${SERVICE_CIDR}`,
    `--client-ca-file=${pkiFile("ca.crt")}`,
    `--tls-cert-file=${pkiFile(`${name}-apiserver.crt`)}`,
    `--tls-private-key-file=${pkiFile(`${name}-apiserver.key`)}`,
    `--kubelet-client-certificate=${pkiFile("kube-apiserver-kubelet-client.crt")}`,
    `--kubelet-client-key=${pkiFile("kube-apiserver-kubelet-client.key")}`,
    "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname",
    `--proxy-client-cert-file=${pkiFile("front-proxy-client.crt")}`,
    `--proxy-client-key-file=${pkiFile("front-proxy-client.key")}`,
    `--requestheader-client-ca-file=${pkiFile("front-proxy-ca.crt")}`,
    "--requestheader-allowed-names=front-proxy-client",
    "--requestheader-extra-headers-prefix=X-Remote-Extra-",
    "--requestheader-group-headers=X-Remote-Group",
    "--requestheader-username-headers=X-Remote-User",
    "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
    `--service-account-key-file=${pkiFile("service-account.pub")}`,
    `--service-account-signing-key-file=${pkiFile("service-account.key")}`,
  ];
}

function storeFlags({ name, address }: Machine): string[] {
  const cluster = MEMBERS.map((member) => `${member.name}=https://${member.address}:2380`);
  return [
    `--name=${name}`,
    "--data-dir=/var/lib/store",
    `--initial-cluster=${cluster.join()}`,
    `--listen-client-urls=${STORE_URL}`,
    `--advertise-client-urls=${STORE_URL}`,
    // Only on the loopback of the member's own network namespace.
    "--client-cert-auth=false",
    `--listen-peer-urls=https://${address}:2380`,
    `--initial-advertise-peer-urls=https://${address}:2380`,
    `--peer-cert-file=${pkiFile(`${name}-peer.crt`)}`,
    `--peer-key-file=${pkiFile(`${name}-peer.key`)}`,
    `--peer-trusted-ca-file=${pkiFile("peer-ca.crt")}`,
  ];
}

async function commandsOf(machine: Machine, options: ControlPlaneOptions): Promise<[string, CommandLine][]> {
  if (options.server === "quorate")
    return [["quorate", [...options.quorate, "serve", ...apiServerFlags(machine), ...storeFlags(machine)]]];
  const [etcd, apiServer] = [await options.programs("etcd"), await options.programs("kube-apiserver")];
  return [
    ["etcd", [etcd, ...storeFlags(machine)]],
    ["kube-apiserver", [apiServer, ...apiServerFlags(machine), `--etcd-servers=${STORE_URL}`]],
  ];
}

/** Starts a member on a machine. It gets ready only together with the others. */
export async function startMember(machine: Machine, options: ControlPlaneOptions): Promise<Member> {
  const commands = await commandsOf(machine, options);
  // Within the sandbox's share of the CPU: otherwise many tests at once starve the members of heartbeats.
  await writeFile(`/sys/fs/cgroup/cpu/${machine.name}/cpu.shares`, "4096");
  let daemons: ServerChild[] = [];
  const member: Member = {
    machine,
    async kill() {
      await Promise.all(daemons.map((daemon) => machine.kill(daemon)));
    },
    async start() {
      daemons = commands.map(([name, command]) => machine.startDaemon(name, command));
      const isReady = () => isApiServerReady(machine.address);
      await untilReady(daemons.at(-1)!, `the API server on ${machine.name}`, START_MS, isReady);
    },
  };
  await member.start();
  return member;
}
