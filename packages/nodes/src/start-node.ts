/**
 * A node without a machine: it registers itself, runs the pods that are bound to it as if, and answers on
 * loopback like a kubelet. What is real of it are the protocols, and the processes behind exec, attach and
 * logs.
 */
import { mkdir } from "node:fs/promises";
import type { Log } from "@quorate/base";
import { type KubernetesObject, stringIn } from "@quorate/object";
import { type ApiAccess, ApiConnection } from "./api/api-connection.ts";
import { FollowedObjects } from "./api/followed-objects.ts";
import { findIsolation } from "./containers/container-root.ts";
import { NodeKeeper } from "./node/node-keeper.ts";
import { PodAddresses } from "./node/pod-addresses.ts";
import type { PodContext } from "./pods/pod-context.ts";
import { PodRunner } from "./pods/pod-runner.ts";
import { ClientRights } from "./server/client-rights.ts";
import { KubeletServer } from "./server/kubelet-server.ts";
import { closePorts } from "./server/pod-ports.ts";

/** One node. */
export interface NodeOptions {
  readonly name: string;
  /** As `system:node:NAME` of the group `system:nodes`, or as somebody who may do as much. */
  readonly api: ApiAccess;
  /** What the node shows to API servers, and who vouches for theirs; PEM texts. */
  readonly tls: { readonly cert: string; readonly key: string; readonly clientCa: string };
  /** For logs and scratch folders of containers. */
  readonly folder: string;
  /** Where it listens; loopback where absent. */
  readonly host?: string;
  /** A free one where absent. */
  readonly port?: number;
  /** Containers run the command that their pod names, as processes of this machine. */
  readonly runsCommands?: boolean;
  readonly labels?: Readonly<Record<string, string>>;
  readonly version: string;
  readonly log: Log;
}

/** A node that the API knows. */
export interface RunningNode {
  readonly name: string;
  readonly port: number;
  /** Its processes end; its pods stay in the API as they are. */
  stop(): Promise<void>;
}

const LOOPBACK = "127.0.0.1";

/** Resolves once the node is registered and ready. */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { name, log, folder, host = LOOPBACK, runsCommands = false, labels = {}, version } = options;
  await mkdir(folder, { recursive: true });
  const api = new ApiConnection(options.api);
  const context: PodContext = {
    api,
    log,
    folder,
    runsCommands,
    nodeName: name,
    hostIp: host,
    isolation: await findIsolation(),
  };
  const pods = new NodePods(context);
  const server = new KubeletServer({
    host,
    port: options.port ?? 0,
    tls: options.tls,
    nodeName: name,
    runsCommands,
    log,
    rights: new ClientRights(api, name),
    find: (namespace, pod) => pods.find(namespace, pod),
  });
  const port = await server.listen();
  const keeper = new NodeKeeper(api, { name, host, port, labels, version }, log);
  try {
    await keeper.start();
  } catch (error) {
    server.close();
    api.close();
    throw error;
  }
  const path = `/api/v1/pods?fieldSelector=${encodeURIComponent(`spec.nodeName=${name}`)}`;
  const followed = new FollowedObjects(
    { api, path, log },
    { seen: (pod) => pods.seen(pod), gone: (uid) => pods.gone(uid) },
  );
  return {
    name,
    port,
    stop: async () => {
      followed.stop();
      keeper.stop();
      await pods.leave();
      server.close();
      api.close();
    },
  };
}

/** The pods of a node, by their uid. */
class NodePods {
  readonly #context: PodContext;
  readonly #addresses: PodAddresses;
  readonly #runners = new Map<string, PodRunner>();

  constructor(context: PodContext) {
    this.#context = context;
    this.#addresses = new PodAddresses(context.nodeName);
  }

  find(namespace: string, name: string): PodRunner | undefined {
    for (const runner of this.#runners.values()) {
      const { metadata } = runner.pod;
      if (metadata.name === name && metadata.namespace === namespace) return runner;
    }
    return undefined;
  }

  seen(pod: KubernetesObject): void {
    const uid = pod.metadata.uid!;
    const known = this.#runners.get(uid);
    if (known !== undefined) {
      known.update(pod);
      return;
    }
    const address = this.#addresses.take(stringIn(pod.status, "podIP"));
    this.#runners.set(uid, new PodRunner(pod, address, this.#context));
  }

  gone(uid: string): void {
    const runner = this.#runners.get(uid);
    if (runner === undefined) return;
    this.#runners.delete(uid);
    this.#addresses.free(runner.podIp);
    closePorts(runner);
    void runner.drop();
  }

  async leave(): Promise<void> {
    await Promise.all([...this.#runners.values()].map((runner) => runner.leave()));
    for (const runner of this.#runners.values()) closePorts(runner);
  }
}
