/** Connections to the ports of a pod, as port forwarding makes them. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { listIn, numberIn, objectsIn } from "@quorate/object";
import type { ForwardTarget } from "@quorate/streams";
import type { PodRunner } from "../pods/pod-runner.ts";
import { PlaceholderServer } from "./placeholder-server.ts";

const placeholders = new WeakMap<PodRunner, PlaceholderServer>();

/**
 * `runsCommands`: the pod's processes listen on the host's loopback. Otherwise a placeholder server responds
 * on the pod's declared ports, and nothing else on the host is reachable.
 */
export function podPorts(runner: PodRunner, nodeName: string, runsCommands: boolean): ForwardTarget {
  const { name = "", namespace = "", uid = "" } = runner.pod.metadata;
  return {
    name: `pod ${uid}, uid ${uid}`,
    async connect(port) {
      const containers = objectsIn(runner.pod.spec, "containers");
      const hasProcess = runsCommands && containers.some((one) => listIn(one, "command").length > 0);
      if (hasProcess) return dial(port);
      const isNamed = containers.some((one) =>
        objectsIn(one, "ports").some((entry) => numberIn(entry, "containerPort") === port),
      );
      if (!isNamed) throw new Error(`failed to connect to localhost:${port}: connection refused`);
      let own = placeholders.get(runner);
      if (own === undefined) {
        own = new PlaceholderServer(`${namespace}/${name}`, nodeName);
        placeholders.set(runner, own);
      }
      return dial(await own.port());
    },
  };
}

/** The pod is gone. */
export function closePorts(runner: PodRunner): void {
  placeholders.get(runner)?.close();
}

async function dial(port: number): Promise<Socket> {
  const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true, noDelay: true });
  await once(socket, "connect").catch((error: Error) => {
    throw new Error(`failed to connect to localhost:${port}: ${error.message}`);
  });
  return socket;
}
