/** Records Events, best effort: they are neither awaited nor retried. */

import type { ApiClient } from "@quorate/client";
import { formatTime, type KubernetesObject } from "@quorate/object";

let count = 0;

/** The event recorder of one component, for objects of one core kind. */
export class EventWriter {
  readonly #api: ApiClient;
  readonly #source: object;
  readonly #kind: string;

  constructor(api: ApiClient, source: { component: string; host?: string }, kind = "Pod") {
    this.#api = api;
    this.#source = source;
    this.#kind = kind;
  }

  write(object: KubernetesObject, type: "Normal" | "Warning", reason: string, message: string): void {
    const { namespace = "", name = "", uid = "" } = object.metadata;
    const now = formatTime(Date.now());
    const event = {
      kind: "Event",
      apiVersion: "v1",
      metadata: { name: `${name}.${Date.now().toString(16)}${(count++).toString(16)}`, namespace },
      involvedObject: { kind: this.#kind, apiVersion: "v1", namespace, name, uid },
      source: this.#source,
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
