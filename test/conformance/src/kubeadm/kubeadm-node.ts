/** A machine as kubeadm expects it: containerd, a kubelet that systemctl restarts, and the tools. */
import { KUBELET_SETTINGS, startContainerd } from "../rig/container-runtime.ts";
import { Machine, sandboxPath } from "../rig/machine.ts";
import { getStep } from "./steps.ts";

const STEP_SECONDS = 600;
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** The machines have no systemd. */
const SYSTEMCTL = `#!/bin/sh
case $1 in
  is-active) [ "$2" = kubelet ] && echo active ;;
  stop | restart)
    rm -f /run/kubelet.on
    if [ -f /run/kubelet.pid ]; then kill "$(cat /run/kubelet.pid)"; fi
    if [ "$1" = restart ]; then touch /run/kubelet.on; fi ;;
esac
`;

const KUBELET_SERVICE = `while sleep 1; do
  [ -f /run/kubelet.on ] || continue
  . /var/lib/kubelet/kubeadm-flags.env
  /usr/local/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \\
    --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS &
  echo $! > /run/kubelet.pid
  wait
  rm /run/kubelet.pid
done`;

/** A namespace fails the preflight checks. */
function kubeadmWrapper(kubeadm: string): string {
  return `#!/bin/sh
case "$1 $2" in
  "init --config" | join*) set -- "$@" --skip-phases=preflight ;;
  upgrade*) set -- "$@" --ignore-preflight-errors=all ;;
esac
exec '${kubeadm}' "$@"
`;
}

/** With kubeadm's 100m the store gets too little of a loaded machine to keep its quorum. */
const ETCD_PATCH = { spec: { containers: [{ name: "etcd", resources: { requests: { cpu: "1" } } }] } };

/** Leases that outlast a loaded machine's pauses. */
const ELECTION = { "lease-duration": "60s", "renew-deadline": "50s", "retry-period": "5s" };
const ELECTION_ARGS = Object.entries(ELECTION).map(([name, value]) => ({
  name: `leader-elect-${name}`,
  value,
}));

/** In a directory that kubeadm mounts. */
const ENCRYPTION_FILE = "/etc/kubernetes/pki/encryption.json";
const ENCRYPTION = {
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "EncryptionConfiguration",
  resources: [
    {
      resources: ["secrets"],
      providers: [{ aescbc: { keys: [{ name: "a", secret: btoa("k".repeat(32)) }] } }],
    },
  ],
};

/** Continues the page's ClusterConfiguration with encryption at rest, and what a `Machine` needs. */
export const RIG_CONFIGURATION = `controllerManager: ${JSON.stringify({
  extraArgs: [...ELECTION_ARGS, { name: "node-monitor-grace-period", value: "5m" }],
})}
apiServer: {extraArgs: [{name: encryption-provider-config, value: ${ENCRYPTION_FILE}}]}
scheduler: ${JSON.stringify({ extraArgs: ELECTION_ARGS })}
---
${JSON.stringify({
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  ...KUBELET_SETTINGS,
  runtimeRequestTimeout: "10m",
  crashLoopBackOff: { maxContainerRestartPeriod: "10s" },
})}
`;

/** What all nodes share. */
export interface NodeSettings {
  readonly registryUrl: string;
  /** Paths by name. */
  readonly tools: Readonly<Record<"kubeadm" | "kubelet" | "kubectl" | "etcdutl", string>>;
  /** The page's variables. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Name and address of the nth node, from 1. */
export function hostOf(number: number): { readonly name: string; readonly address: string } {
  return { name: `cp${number}`, address: `10.77.0.1${number}` };
}

/** A control-plane node. The output of its steps goes to `logs/NAME-steps.log`. */
export class KubeadmNode {
  readonly machine: Machine;
  readonly #variables: NodeSettings["variables"];

  private constructor(machine: Machine, variables: NodeSettings["variables"]) {
    this.machine = machine;
    this.#variables = variables;
  }

  /** Ready for `kubeadm init` or `join`. */
  static async start(number: number, { registryUrl, tools, variables }: NodeSettings): Promise<KubeadmNode> {
    const { name, address } = hostOf(number);
    const machine = await Machine.start(name, address);
    const node = new KubeadmNode(machine, variables);
    await machine.writeFile("/usr/local/bin/systemctl", SYSTEMCTL);
    await machine.writeFile("/usr/local/bin/kubeadm", kubeadmWrapper(tools.kubeadm));
    await machine.writeFile("/etc/kubernetes/patches/etcd0.json", JSON.stringify(ETCD_PATCH));
    await machine.writeFile(ENCRYPTION_FILE, JSON.stringify(ENCRYPTION));
    await node.shell(`chmod +x /usr/local/bin/{systemctl,kubeadm}
      ln -sf '${tools.kubelet}' '${tools.kubectl}' '${tools.etcdutl}' /usr/local/bin/
      ln -s '${sandboxPath("logs", `${name}-pods`)}' /var/log/pods
      mkdir '${sandboxPath("logs", `${name}-pods`)}'`);
    await startContainerd(machine, `10.244.${number}.0/24`, registryUrl);
    machine.startDaemon("kubelet", ["sh", "-c", KUBELET_SERVICE]);
    return node;
  }

  /** Runs a bash script, in which any failure ends it, and returns its stdout. */
  shell(script: string, variables: NodeSettings["variables"] = {}): Promise<string> {
    const { name, address, directory } = this.machine;
    const own = {
      NODE_NAME: name,
      NODE_IP: address,
      HOME: directory,
      KUBECONFIG: "/etc/kubernetes/admin.conf",
    };
    const env = { ...this.#variables, ...variables, ...own, PATH, SCRIPT: script };
    // Not an argument, where the page's pgrep would find `/var/lib/etcd --name`.
    const bash = ["bash", "-euo", "pipefail", "-c", 'eval "$SCRIPT"'];
    return this.machine.run(["timeout", String(STEP_SECONDS), ...bash], { cwd: directory, env });
  }

  /** Runs a step of the page. */
  step(name: string, variables?: NodeSettings["variables"]): Promise<string> {
    const log = sandboxPath("logs", `${this.machine.name}-steps.log`);
    const script = `${getStep("functions")}{\necho '# ${name}'\n${getStep(name)}} 2>&1 | tee -a '${log}'`;
    return this.shell(script, variables).catch((cause: unknown) => {
      throw new Error(`step ${name} failed on ${this.machine.name}: see ${log}`, { cause });
    });
  }

  /** The names of the store's members, sorted. */
  async members(): Promise<string[]> {
    const { members } = await this.#callStore("cluster/member/list", {});
    return members.map(({ name }: { name: string }) => name).sort();
  }

  /** A key's value in the node's store, and the time that its lease has left. */
  async stored(key: string): Promise<{ readonly value: string; readonly secondsLeft: number }> {
    const { value, lease } = (await this.#callStore("kv/range", { key: btoa(key) })).kvs[0];
    const { TTL = 0 } = lease ? await this.#callStore("lease/timetolive", { ID: lease }) : {};
    return { value: atob(value), secondsLeft: Number(TTL) };
  }

  /** Whether the one running process of a static pod is Quorate. */
  async runsQuorate(pod: "kube-apiserver" | "etcd"): Promise<boolean> {
    const program = await this.shell('readlink "/proc/$(pgrep -f "(^|/)$POD --")/exe"', { POD: pod });
    return program.includes("/quorate/");
  }

  /** Calls etcd's JSON API. */
  async #callStore(path: string, body: object) {
    const curl = `cd /etc/kubernetes/pki; curl -sSf --cacert etcd/ca.crt --cert apiserver-etcd-client.crt \\
      --key apiserver-etcd-client.key https://127.0.0.1:2379/v3/${path} -d "$BODY"`;
    return JSON.parse(await this.shell(curl, { BODY: JSON.stringify(body) }));
  }
}
