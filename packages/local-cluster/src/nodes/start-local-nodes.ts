/**
 * `--nodes`: simulated nodes, the scheduler and the workload controllers, in this process. All are API
 * clients, with certificates that the cluster's CA signs at each start.
 */
import { join } from "node:path";
import type { Log } from "@quorate/base";
import type { CertificateFiles, CertificateRequest } from "@quorate/cluster-pki/certificate-request";
import type { RunningNode } from "@quorate/simulated-nodes";

/** Nodes at most: each has a port and a few connections. */
export const NODES_MAX = 100;
const HOSTS = ["127.0.0.1", "localhost"];

/** For which cluster, and how many. */
export interface LocalNodesOptions {
  readonly count: number;
  /** Addresses of the API. */
  readonly urls: readonly string[];
  readonly authority: CertificateFiles;
  /** A folder for logs and scratch files. */
  readonly folder: string;
  /** Containers run the commands that their pods name, on this machine. */
  readonly runsCommands: boolean;
  /** kube-controller-manager and kube-scheduler from the PATH run in place of the built-in controllers. */
  readonly realControllers?: boolean;
  /** The kubeletVersion that they report. */
  readonly version: string;
  /** Ends the wait for real controllers; the caller still stops the nodes. */
  readonly signal?: AbortSignal;
  readonly log: Log;
}

/** Registered nodes. */
export interface LocalNodes {
  readonly names: readonly string[];
  stop(): Promise<void>;
}

/** The request for a node's client and serving certificate. */
export function nodeCertificateRequest(name: string, hosts: readonly string[]): CertificateRequest {
  return {
    commonName: `system:node:${name}`,
    organizations: ["system:nodes"],
    hosts: [...new Set([...hosts, name])],
    usages: ["clientAuth", "serverAuth"],
  };
}

/** Resolves once all of them are ready; if it rejects, none is left running. */
export async function startLocalNodes(options: LocalNodesOptions): Promise<LocalNodes> {
  const { urls, authority, folder, runsCommands, realControllers = false, version, signal, log } = options;
  const [{ startNode, startWorkloads }, { issueCertificate }] = await Promise.all([
    import("@quorate/simulated-nodes"),
    import("@quorate/cluster-pki/ca"),
  ]);
  const accessOf = ({ certificate, key }: CertificateFiles) => ({
    url: urls[0]!,
    urls,
    ca: authority.certificate,
    cert: certificate,
    key,
  });
  const start = async (name: string): Promise<RunningNode> => {
    const own = await issueCertificate(authority, nodeCertificateRequest(name, HOSTS));
    return startNode({
      name,
      runsCommands,
      log,
      version,
      folder: join(folder, name),
      api: accessOf(own),
      tls: { cert: own.certificate, key: own.key, clientCa: authority.certificate },
    });
  };
  const names = Array.from({ length: options.count }, (_, index) => `node-${index + 1}`);
  const starts = await Promise.allSettled(names.map(start));
  const nodes = starts.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  const failed = starts.find((one) => one.status === "rejected");
  if (failed) {
    await Promise.all(nodes.map((node) => node.stop()));
    throw failed.reason;
  }
  const manager = await issueCertificate(authority, {
    commonName: "quorate-workloads",
    organizations: ["system:masters"],
    hosts: [],
    usages: ["clientAuth"],
  });
  const workloads = startWorkloads(accessOf(manager), log, { realControllers });
  await workloads.ready;
  let real: { stop(): Promise<void> } | undefined;
  const stop = async () => {
    await Promise.all([real?.stop(), workloads.stop()]);
    await Promise.all(nodes.map((node) => node.stop()));
  };
  if (realControllers) {
    const { startRealControllers } = await import("./real-controllers.ts");
    real = await startRealControllers({ access: accessOf(manager), nodes: names, folder, signal, log }).catch(
      async (error: unknown) => {
        await stop();
        throw error;
      },
    );
  }
  return { names, stop };
}
