/** `npm run kubeadm`: runs the steps of docs/kubeadm.md on machines in a sandbox. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { get } from "node:https";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { messageOf } from "@quorate/base";
import { KUBERNETES_RELEASE } from "@quorate/base/kubernetes-version";
import { Argument, Command, Option } from "commander";
import { API_PORT } from "./cluster/addresses.ts";
import { copyFiles, makeLayer } from "./images/layer.ts";
import { type Image, type Images, startRegistry } from "./images/registry.ts";
import { imageSources, testImages } from "./images/test-images.ts";
import { hostOf, KubeadmNode } from "./kubeadm/kubeadm-node.ts";
import { failures, moveAndBack, newCluster } from "./kubeadm/scenarios.ts";
import { note } from "./rig/command.ts";
import { type ProgramName, programsIn } from "./rig/go-programs.ts";
import { startLoadBalancer } from "./rig/load-balancer.ts";
import { machinePackages, sandboxPath } from "./rig/machine.ts";
import { checkSandboxSupport, findSandboxDirectory, GATEWAY, runInSandbox } from "./rig/sandbox.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const VERSION: string = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).version;

const command = new Command("npm run kubeadm --")
  .description("Runs the steps of docs/kubeadm.md on real nodes in Linux namespaces. Needs root.")
  .addArgument(new Argument("<scenario>", "a new cluster, or a move in and back").choices(["new", "move"]))
  .addOption(new Option("--nodes <number>", "control-plane nodes").choices(["1", "3"]).default("3"))
  .option("--release <folder>", "the files of npm run release", join(ROOT, "release"))
  .option("--results <folder>", "for the logs", join(ROOT, "test/conformance/results"))
  .option("--programs <folder...>", "has Go programs that need not be built, and for move etcdutl", [])
  .parse();
const options = command.opts<{ nodes: string; release: string; results: string; programs: string[] }>();
const isMove = command.args[0] === "move";
const programs = programsIn(options.programs);
const etcdutl = options.programs.map((folder) => resolve(folder, "etcdutl")).find(existsSync);
/** A new cluster has no image of kube-apiserver or etcd to fall back to. */
const STATIC_PODS: readonly ProgramName[] = [
  "kube-controller-manager",
  "kube-scheduler",
  ...(isMove ? (["kube-apiserver", "etcd"] as const) : []),
];

async function onHost(): Promise<number> {
  checkSandboxSupport();
  if (!existsSync(join(options.release, "SHA256SUMS")))
    throw new Error(`${options.release} has no release: run npm run release, or give --release`);
  if (isMove && !etcdutl) throw new Error("the way back needs etcdutl: give its folder with --programs");
  await machinePackages();
  await imageSources();
  for (const name of [...STATIC_PODS, "kubeadm", "kubelet", "kubectl"] as const) await programs(name);
  mkdirSync(options.results, { recursive: true });
  const directory = mkdtempSync(resolve(options.results, "kubeadm-"));
  note(`logs are in ${directory}/logs`);
  return runInSandbox(directory);
}

async function kubeadmImages(): Promise<Images> {
  const layers = sandboxPath("state/layers");
  const all = await testImages(layers, programs);
  const images = new Map(["pause", "busybox"].map((name) => [name, all.get(name)!]));
  const base = await all.get("busybox")!();
  for (const name of STATIC_PODS) {
    const files = { [`/usr/local/bin/${name}`]: await programs(name) };
    const layer = makeLayer(layers, (root) => copyFiles(root, files));
    images.set(name, async (): Promise<Image> => ({ config: {}, layers: [...base.layers, await layer] }));
  }
  return images;
}

/** The CA does not exist before `kubeadm init`, and a health check sends no secret. */
function isReady(host: string): Promise<boolean> {
  return new Promise((settle) => {
    const request = { host, port: API_PORT, path: "/readyz", rejectUnauthorized: false, agent: false };
    get({ ...request, signal: AbortSignal.timeout(15_000) }, (response) =>
      settle(response.resume().statusCode === 200),
    ).on("error", () => settle(false));
  });
}

async function inSandbox(): Promise<number> {
  const numbers = Array.from({ length: Number(options.nodes) }, (_, index) => index + 1);
  const hosts = numbers.map(hostOf);
  const backends = hosts.map(({ address }) => address);
  await startLoadBalancer({ address: GATEWAY, port: API_PORT, backends, isReady });
  const settings = {
    registryUrl: await startRegistry(GATEWAY, await kubeadmImages()),
    tools: {
      kubeadm: await programs("kubeadm"),
      kubelet: await programs("kubelet"),
      kubectl: await programs("kubectl"),
      etcdutl: etcdutl ?? "/absent/etcdutl",
    },
    variables: {
      RELEASE: resolve(options.release),
      VERSION,
      ARCH: process.arch === "x64" ? "amd64" : process.arch,
      ENDPOINT: `${GATEWAY}:${API_PORT}`,
      KUBERNETES_VERSION: KUBERNETES_RELEASE,
      // All machines see it, so it need not be copied.
      SNAPSHOT: sandboxPath("state/snapshot.db"),
      MEMBERS: hosts.map(({ name, address }) => `${name}=https://${address}:2380`).join(","),
    },
  };
  const nodes = await Promise.all(numbers.map((number) => KubeadmNode.start(number, settings)));
  await (isMove ? moveAndBack : newCluster)(nodes);
  note(failures.length === 0 ? "passed" : `${failures.length} checks failed`);
  return failures.length === 0 ? 0 : 1;
}

try {
  process.exit(await (findSandboxDirectory() === undefined ? onHost() : inSandbox()));
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exit(1);
}
