/** `quorate node`: runs a simulated node, until Ctrl-C. */
import { dirname, join, resolve } from "node:path";
import { CodedError } from "@quorate/base";
import { KUBERNETES_RELEASE } from "@quorate/base/kubernetes-version";
import type { ApiEndpoint } from "@quorate/client";
import type { FoundCluster } from "@quorate/client/find-cluster";
import type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
import { shownPath } from "@quorate/host/shown-path";
import { untilAskedToStop } from "@quorate/host/stop-signals";
import { withKubeconfigFlags } from "@quorate/local-cluster/kubeconfig-flags";
import { ipAddress, list, port } from "@quorate/server/flag-values";
import type { NodeOptions } from "@quorate/simulated-nodes";
import { Command, InvalidArgumentError } from "commander";
import { type ClusterFlags, clusterOf } from "./cluster-flags.ts";

const NODE_NAME = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const YEAR_MS = 365 * 24 * 3_600_000;

interface NodeFlags extends ClusterFlags {
  readonly name: string;
  readonly dataDir?: string;
  readonly bindAddress: string;
  readonly port: number;
  readonly nodeLabels: string[];
  readonly runCommands: boolean;
  readonly workloads: boolean;
  readonly logLevel: string;
}

function nodeName(text: string): string {
  if (NODE_NAME.test(text)) return text;
  throw new InvalidArgumentError("A node's name has small letters, digits, dots and dashes, at most 63.");
}

function labelsOf(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const [key = "", value = "", ...rest] = text.split("=");
      if (key !== "" && rest.length === 0) return [key, value];
      throw new CodedError("BAD_FLAGS", `--node-labels ${JSON.stringify(text)} must be like disk=ssd`);
    }),
  );
}

/**
 * The node's identity: a certificate signed by the cluster's CA if its key is next to the kubeconfig, else
 * the kubeconfig's user.
 */
async function credentialsOf(
  flags: NodeFlags,
  { file, endpoint, urls }: FoundCluster,
): Promise<Pick<NodeOptions, "api" | "tls"> & { user: ApiEndpoint }> {
  const { readClusterCa } = await import("@quorate/cluster-pki/user-kubeconfig");
  const { url, ca, proxyUrl, serverName, skipsVerification } = endpoint;
  if (ca === undefined) {
    throw new CodedError("BAD_FLAGS", `--kubeconfig ${shownPath(file)} must have certificate-authority`);
  }
  const authority = await readClusterCa(dirname(file)).catch((error: unknown) => {
    if (error instanceof CodedError && error.code === "NO_AUTHORITY") return undefined;
    throw error;
  });
  const hosts = [...new Set([flags.bindAddress, "127.0.0.1", "localhost"])];
  let own: CertificateFiles;
  if (authority === undefined) {
    const { issueSelfSigned } = await import("@quorate/cluster-pki/self-signed-certificate");
    own = await issueSelfSigned([...hosts, flags.name], new Date(Date.now() + YEAR_MS));
  } else {
    const { issueCertificate } = await import("@quorate/cluster-pki/ca");
    const { nodeCertificateRequest } = await import("@quorate/local-cluster/start-local-nodes");
    own = await issueCertificate(authority, nodeCertificateRequest(flags.name, hosts));
  }
  const user = { ...endpoint, urls };
  const node = {
    url,
    urls,
    ca,
    proxyUrl,
    serverName,
    skipsVerification,
    cert: own.certificate,
    key: own.key,
  };
  return {
    user,
    api: authority === undefined ? user : node,
    tls: { cert: own.certificate, key: own.key, clientCa: ca },
  };
}

async function runNode(flags: NodeFlags): Promise<void> {
  const stopping = untilAskedToStop();
  try {
    const { openLog } = await import("@quorate/server/member-log");
    const logger = openLog(flags.logLevel, flags.name);
    const { startNode, startWorkloads } = await import("@quorate/simulated-nodes");
    // Here --data-dir is the node's own.
    const cluster = await clusterOf({ kubeconfig: flags.kubeconfig, context: flags.context });
    const { withClient } = await import("@quorate/client/find-cluster");
    await withClient(cluster, (client) => client.request({ path: "/version" }));
    const { user, ...credentials } = await credentialsOf(flags, cluster);
    const log: NodeOptions["log"] = (level, message, fields) => logger[level](fields ?? {}, message);
    const node = await startNode({
      ...credentials,
      name: flags.name,
      host: flags.bindAddress,
      port: flags.port,
      runsCommands: flags.runCommands,
      folder: resolve(flags.dataDir ?? join(dirname(cluster.file), "nodes", flags.name)),
      labels: labelsOf(flags.nodeLabels),
      version: KUBERNETES_RELEASE,
      log,
    });
    // The controllers need more permissions than a node has: they run as the kubeconfig's user.
    const workloads = flags.workloads ? startWorkloads(user, log) : undefined;
    log("info", "the node is ready", { node: node.name, port: node.port });
    await stopping.asked;
    await workloads?.stop();
    await node.stop();
  } finally {
    stopping.close();
  }
}

/** The command with its flags. */
export function nodeCommand(): Command {
  return withKubeconfigFlags(new Command("node"))
    .description("run a simulated node: pods get a status, and exec, logs and port-forward work")
    .option("--name <name>", "name of the Node object", nodeName, "node-1")
    .option("--data-dir <folder>", "directory of container logs and files (default: next to the kubeconfig)")
    .option("--bind-address <ip>", "address of its kubelet API", ipAddress, "127.0.0.1")
    .option(
      "--port <port>",
      "port to listen on (0: a free one)",
      (text) => (text === "0" ? 0 : port(text)),
      0,
    )
    .option("--node-labels <labels>", "like disk=ssd", list, [])
    .option("--run-commands", "run the containers' commands as local processes", false)
    .option("--workloads", "also schedule pods, and run the Deployment and Job controllers", false)
    .option("--log-level <level>", "debug, info, warn or error", "info")
    .action(runNode);
}
