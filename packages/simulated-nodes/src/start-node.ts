/**
 * A simulated node: it registers itself, simulates the pods that are bound to it, and serves the kubelet API
 * on loopback. The protocols are real, and so are the processes behind exec, attach and logs.
 */
import { mkdir } from "node:fs/promises";
import type { Log } from "@quorate/base";
import { type ApiEndpoint, Reflector } from "@quorate/client";
import { type KubernetesObject, stringIn } from "@quorate/object";
import { findIsolation } from "./containers/container-root.ts";
import { NodeHeartbeat } from "./node/node-heartbeat.ts";
import { PodAddresses } from "./node/pod-addresses.ts";
import { openHeartbeatClient, openNodeClient } from "./open-api-client.ts";
import type { PodContext } from "./pods/pod-context.ts";
import { PodRunner } from "./pods/pod-runner.ts";
import { KubeletAuthorizer } from "./server/kubelet-authorizer.ts";
import { KubeletServer } from "./server/kubelet-server.ts";
import { closePorts } from "./server/pod-ports.ts";

/** One node. */
export interface NodeOptions {
  readonly name: string;
  /** As `system:node:NAME` in the group `system:nodes`, or as a user with at least those permissions. */
  readonly api: ApiEndpoint;
  /** The node's serving certificate, and the CA that verifies API servers' client certificates; PEM. */
  readonly tls: { readonly cert: string; readonly key: string; readonly clientCa: string };
  /** For logs and scratch directories of containers. */
  readonly folder: string;
  /** Where it listens; loopback where absent. */
  readonly host?: string;
  /** A free one where absent. */
  readonly port?: number;
  /** Containers run the command that their pod names, as processes of the host. */
  readonly runsCommands?: boolean;
  readonly labels?: Readonly<Record<string, string>>;
  readonly version: string;
  readonly log: Log;
}

/** A registered node. */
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
  const api = openNodeClient(options.api);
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
    authorizer: new KubeletAuthorizer(api, name),
    find: (namespace, pod) => pods.find(namespace, pod),
  });
  const port = await server.listen();
  const heartbeats = openHeartbeatClient(options.api);
  const keeper = new NodeHeartbeat(heartbeats, { name, host, port, labels, version }, log);
  try {
    await keeper.start();
  } catch (error) {
    server.close();
    heartbeats.close();
    api.close();
    throw error;
  }
  const path = `/api/v1/pods?fieldSelector=${encodeURIComponent(`spec.nodeName=${name}`)}`;
  const followed = new Reflector(
    { api, path, log },
    { seen: (pod) => pods.seen(pod), gone: (uid) => pods.gone(uid) },
  );
  return {
    name,
    port,
    stop: async () => {
      followed.stop();
      keeper.stop();
      heartbeats.close();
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
  /** Runners that are being dropped, and the pod to run afterwards: both would use the same folder. */
  readonly #dropping = new Map<string, { readonly done: Promise<void>; next?: KubernetesObject }>();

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
    if (this.#runners.get(uid)?.isUndone(pod)) this.gone(uid);
    const dropping = this.#dropping.get(uid);
    if (dropping !== undefined) {
      dropping.next = pod;
      return;
    }
    const known = this.#runners.get(uid);
    if (known !== undefined) {
      known.update(pod);
      return;
    }
    const address = this.#addresses.take(stringIn(pod.status, "podIP"));
    this.#runners.set(uid, new PodRunner(pod, address, this.#context));
  }

  gone(uid: string): void {
    delete this.#dropping.get(uid)?.next;
    const runner = this.#runners.get(uid);
    if (runner === undefined) return;
    this.#runners.delete(uid);
    this.#addresses.free(runner.podIp);
    closePorts(runner);
    const done = runner.drop().finally(() => {
      const { next } = this.#dropping.get(uid)!;
      this.#dropping.delete(uid);
      if (next !== undefined) this.seen(next);
    });
    this.#dropping.set(uid, { done });
  }

  async leave(): Promise<void> {
    for (const dropping of this.#dropping.values()) delete dropping.next;
    await Promise.all([
      ...[...this.#dropping.values()].map(({ done }) => done),
      ...[...this.#runners.values()].map((runner) => runner.leave()),
    ]);
    for (const runner of this.#runners.values()) closePorts(runner);
  }
}
