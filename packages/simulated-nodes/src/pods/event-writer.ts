/** Records Events, best effort: they are neither awaited nor retried. */

import { createHash } from "node:crypto";
import type { ApiClient } from "@quorate/client";
import { formatTime, type KubernetesObject } from "@quorate/object";

let count = 0;

/** The event recorder of one component, for objects of one kind. */
export class EventWriter {
  readonly #api: ApiClient;
  readonly #source: object;
  readonly #type: { readonly kind: string; readonly apiVersion: string };

  constructor(api: ApiClient, source: { component: string; host?: string }, kind = "Pod", apiVersion = "v1") {
    this.#api = api;
    this.#source = source;
    this.#type = { kind, apiVersion };
  }

  write(object: KubernetesObject, type: "Normal" | "Warning", reason: string, message: string): void {
    this.#post(`${Date.now().toString(16)}${(count++).toString(16)}`, object, { type, reason, message });
  }

  /** A warning for retry loops: its name depends on the object and the reason, so repeats conflict. */
  writeOnce(object: KubernetesObject, reason: string, message: string): void {
    const suffix = createHash("sha256").update(`${object.metadata.uid} ${reason}`).digest("hex").slice(0, 16);
    this.#post(suffix, object, { type: "Warning", reason, message });
  }

  #post(suffix: string, object: KubernetesObject, content: object): void {
    const { namespace = "", name = "", uid = "" } = object.metadata;
    const now = formatTime(Date.now());
    const event = {
      kind: "Event",
      apiVersion: "v1",
      metadata: { name: `${name}.${suffix}`, namespace },
      involvedObject: { ...this.#type, namespace, name, uid },
      source: this.#source,
      ...content,
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    };
    this.#api.call("POST", `/api/v1/namespaces/${namespace}/events`, event).catch(() => {});
  }
}
