/**
 * How every command finds its cluster. The order is kubectl's, with the data directory of a local cluster in
 * between: --kubeconfig, --data-dir, KUBECONFIG, ./.quorate/kubeconfig, ~/.kube/config.
 */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { CodedError } from "@quorate/base";
import { ApiClient, type ApiClientOptions } from "./api-client.ts";
import { type KubeconfigContext, readKubeconfigContext, readKubeconfigMembers } from "./kubeconfig.ts";

/** The flags that select a cluster, as far as the user gave them. */
export interface ClusterFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly dataDir?: string;
}

/** A cluster, and the credentials of the selected context. */
export interface FoundCluster extends KubeconfigContext {
  /** All members that the kubeconfig names for this cluster; else its one server, named after the context. */
  readonly members: readonly { readonly name: string; readonly url: string }[];
  /** The context's server; without --context also the other members, for failover. */
  readonly urls: readonly string[];
}

const LOCAL_KUBECONFIG = join(".quorate", "kubeconfig");
/** A command waits for an election, but not for a cluster that is down. */
const COMMAND_OPTIONS = { failsFast: true, connectTimeoutMs: 5_000, backoffMs: [200, 400, 800, 1_600] };

/** Throws CLUSTER_NOT_FOUND if there is no kubeconfig, and BAD_FLAGS for one that is unusable. */
export async function findCluster(flags: ClusterFlags, env = process.env): Promise<FoundCluster> {
  const found = await findContext(flags, env);
  const { endpoint, file, context } = found;
  // A merged kubeconfig may also hold the members of another cluster: those have another CA.
  const members = (await readKubeconfigMembers(file))
    .filter(({ ca }) => ca === found.ca)
    .map(({ name, endpoint: url }) => ({ name, url }));
  const others = flags.context ? [] : members.map(({ url }) => url);
  return {
    ...found,
    members: members.length > 0 ? members : [{ name: context || "server", url: endpoint.url }],
    urls: [...new Set([endpoint.url, ...others])],
  };
}

async function findContext(flags: ClusterFlags, env: NodeJS.ProcessEnv): Promise<KubeconfigContext> {
  const read = (source: string, files: readonly string[]) =>
    readKubeconfigContext(source, files, flags.context || undefined);
  const notFound = (why: string) => new CodedError("CLUSTER_NOT_FOUND", why);
  if (flags.kubeconfig) return read("--kubeconfig", [flags.kubeconfig]);
  if (flags.dataDir) {
    const file = join(flags.dataDir, "kubeconfig");
    if (existsSync(file)) return read("kubeconfig", [file]);
    throw notFound(`--data-dir ${flags.dataDir} holds no kubeconfig: check the path, or give --kubeconfig`);
  }
  if (env.KUBECONFIG) {
    // Compat: kubectl skips files that don't exist.
    const files = env.KUBECONFIG.split(delimiter).filter((file) => existsSync(file));
    if (files.length > 0) return read("KUBECONFIG", files);
    throw notFound(
      `KUBECONFIG=${env.KUBECONFIG} names no file that exists: correct it, or give --kubeconfig`,
    );
  }
  const defaults = [LOCAL_KUBECONFIG, join(env.HOME ?? homedir(), ".kube", "config")];
  const files = defaults.filter((file) => existsSync(file));
  if (files.length > 0) return read("kubeconfig", flags.context ? files : files.slice(0, 1));
  throw notFound(
    `no cluster found, neither ${defaults.join(" nor ")} exists: ` +
      'start one with "quorate cluster", set KUBECONFIG, or give --kubeconfig',
  );
}

/** Runs `work` with a client that fails at once if no server accepts a connection, and closes it. */
export async function withClient<T>(
  { endpoint, urls }: Pick<FoundCluster, "endpoint" | "urls">,
  work: (client: ApiClient) => Promise<T>,
  options: ApiClientOptions = {},
): Promise<T> {
  const client = new ApiClient({ ...endpoint, urls }, { ...COMMAND_OPTIONS, ...options });
  try {
    return await work(client);
  } finally {
    client.close();
  }
}
