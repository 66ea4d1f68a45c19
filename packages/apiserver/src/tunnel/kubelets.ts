/**
 * Finds a node's kubelet from the node's status, and pools the connections to it. The status is not cached:
 * each request reads the current node.
 */

import { connect as connectTcp, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { startTimer } from "@quorate/base";
import { clientConnections } from "@quorate/base/connection-budget";
import {
  fieldOf,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
  unclassified,
} from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { hostPort } from "@quorate/webhook";
import type { Backend } from "../proxy/backend.ts";
import { BackendPool, type Connect } from "../proxy/backend-pool.ts";
import type { KubeletSettings, KubeletTls } from "./kubelet-settings.ts";

/**
 * The feature that a kubelet declares if it accepts all WebSocket protocols, so that nothing is translated
 * here.
 */
const SPEAKS_WEB_SOCKETS = "ExtendWebSocketsToKubelet";

/** One resolved kubelet. */
export interface Kubelet {
  readonly scheme: "http" | "https";
  readonly host: string;
  readonly port: number;
  /** Host and port, for headers and messages. */
  readonly authority: string;
  readonly speaksWebSockets: boolean;
  /** `skipsVerification`: the kubelet's certificate is not verified. */
  backend(skipsVerification?: boolean): Backend;
  /** The same at one IP address of `host`; its certificate is still verified for `host`. */
  backendAt(address: string): Backend;
}

/** The kubelets of a cluster. */
export class Kubelets {
  readonly #stores: ObjectStores;
  readonly #settings: KubeletSettings;
  readonly #backends: BackendPool;
  #tls: KubeletTls;

  /** `connect` is a custom dial function for nodes. */
  constructor(stores: ObjectStores, settings: KubeletSettings, tls: KubeletTls, connect?: Connect) {
    this.#stores = stores;
    this.#settings = settings;
    this.#tls = tls;
    this.#backends = new BackendPool(connect ?? ((host, port) => dial(host, port, settings.timeoutMs)));
  }

  /** Throws a 404 for an unknown node, a 500 for one without an address. */
  async find(nodeName: string): Promise<Kubelet> {
    const node = (await this.#stores.store("", "nodes").get("", nodeName)).decodeSparsely();
    const host = this.#addressOf(node);
    const daemon = objectIn(objectIn(node.status, "daemonEndpoints"), "kubeletEndpoint");
    const port = numberIn(daemon, "Port") || this.#settings.port;
    return {
      host,
      port,
      scheme: this.#settings.isPlain ? "http" : "https",
      authority: hostPort({ host, port }),
      speaksWebSockets: stringsIn(node.status, "declaredFeatures").includes(SPEAKS_WEB_SOCKETS),
      backend: (skipsVerification = false) => this.#backend({ host, port }, host, skipsVerification),
      backendAt: (address) => this.#backend({ host: address, port }, host, false),
    };
  }

  /** For new connections. */
  renew(tls: KubeletTls): void {
    this.#tls = tls;
  }

  close(): void {
    this.#backends.close();
  }

  #backend(address: { host: string; port: number }, serverName: string, skipsVerification: boolean): Backend {
    if (this.#settings.isPlain) return this.#backends.of(address);
    const { ca, ...own } = this.#tls;
    const trust = skipsVerification || ca === undefined ? { skipsVerification: true } : { ca };
    const name = serverName !== address.host && { serverName };
    return this.#backends.of({ ...address, tls: { ...own, ...trust, ...name } });
  }

  #addressOf(node: KubernetesObject): string {
    const addresses = objectsIn(node.status, "addresses");
    for (const type of this.#settings.addressTypes) {
      const address = addresses.find((one) => stringIn(one, "type") === type);
      if (address !== undefined) return stringIn(address, "address");
    }
    const known = addresses.map((one) => `{${fieldOf(one, "type")} ${fieldOf(one, "address")}}`).join(" ");
    throw unclassified(`no preferred addresses found; known addresses: [${known}]`);
  }
}

/** Dials a plain connection, with a timeout. */
export function dial(host: string, port: number, timeoutMs: number): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const socket: Socket = clientConnections.connect(() => connectTcp({ host, port, noDelay: true }));
    const late = Object.assign(new Error("i/o timeout"), { code: "ETIMEDOUT" });
    const timer = startTimer(timeoutMs, () => socket.destroy(late));
    const failed = (error: Error): void => {
      timer.cancel();
      reject(error);
    };
    socket.once("error", failed);
    socket.once("connect", () => {
      timer.cancel();
      socket.off("error", failed);
      resolve(socket);
    });
  });
}
