/** Records Events for pods, best effort: they are neither awaited nor retried. */

import type { ApiClient } from "@quorate/client";
import { formatTime, type KubernetesObject } from "@quorate/object";

let count = 0;

/** The event recorder of one node. */
export class EventWriter {
  readonly #api: ApiClient;
  readonly #nodeName: string;

  constructor(api: ApiClient, nodeName: string) {
    this.#api = api;
    this.#nodeName = nodeName;
  }

  write(pod: KubernetesObject, type: "Normal" | "Warning", reason: string, message: string): void {
    const { namespace = "", name = "", uid = "" } = pod.metadata;
    const now = formatTime(Date.now());
    const event = {
      kind: "Event",
      apiVersion: "v1",
      metadata: { name: `${name}.${Date.now().toString(16)}${(count++).toString(16)}`, namespace },
      involvedObject: { kind: "Pod", apiVersion: "v1", namespace, name, uid },
      source: { component: "kubelet", host: this.#nodeName },
      type,
      reason,
      message,
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    };
    this.#api.call("POST", `/api/v1/namespaces/${namespace}/events`, event).catch(() => {});
  }
}
