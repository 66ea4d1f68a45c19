/** A client that writes through the load balancer during all steps, and remembers what was acknowledged. */
import { deepStrictEqual, ok } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { ApiClient } from "@quorate/client/api-client";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { note, waitFor } from "../rig/command.ts";
import { sandboxPath } from "../rig/machine.ts";
import type { KubeadmNode } from "./kubeadm-node.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const PAUSE_MS = 250;
const TIMEOUT_MS = 5_000;

/** Creates one ConfigMap after the other, until this process ends. */
export class Traffic {
  readonly #client: ApiClient;
  readonly #acknowledged: { readonly name: string; readonly resourceVersion: number }[] = [];
  #longestGapMs = 0;

  private constructor(client: ApiClient) {
    this.#client = client;
  }

  /** Writes as the administrator of `node`. */
  static async start(node: KubeadmNode): Promise<Traffic> {
    const kubeconfig = sandboxPath("state/admin.conf");
    await node.shell('cp "$KUBECONFIG" "$COPY"', { COPY: kubeconfig });
    const endpoint = await readKubeconfig("kubeconfig", kubeconfig);
    const traffic = new Traffic(new ApiClient(endpoint, { backoffMs: [], timeoutMs: TIMEOUT_MS }));
    void traffic.#write();
    return traffic;
  }

  /** Throws if a write is lost or a resource version went back. Prints the longest new gap. */
  async verify(): Promise<void> {
    const before = this.#acknowledged.length;
    await waitFor("a write through the load balancer", () => this.#acknowledged.length > before);
    const writes = [...this.#acknowledged];
    const { items } = await this.#client.get(`${PATH}?labelSelector=traffic`);
    const stored = new Map(
      (items as { metadata: { name: string; resourceVersion: string } }[]).map(({ metadata }) => [
        metadata.name,
        Number(metadata.resourceVersion),
      ]),
    );
    let last = 0;
    for (const { name, resourceVersion } of writes) {
      deepStrictEqual(stored.get(name), resourceVersion, `the acknowledged write ${name} is lost`);
      ok(resourceVersion > last, `resource version ${resourceVersion} followed ${last}`);
      last = resourceVersion;
    }
    note(`${writes.length} writes are kept; none succeeded for ${(this.#longestGapMs / 1000).toFixed(1)} s`);
    this.#longestGapMs = 0;
  }

  async #write(): Promise<never> {
    let lastMs = performance.now();
    for (let number = 1; ; number++) {
      await sleep(PAUSE_MS, undefined, { ref: false });
      const name = `write-${number}`;
      const object = { metadata: { name, labels: { traffic: "" } } };
      const created = await this.#client.call("POST", PATH, object).catch(() => undefined);
      if (!created) continue;
      this.#acknowledged.push({ name, resourceVersion: Number(created.metadata.resourceVersion) });
      this.#longestGapMs = Math.max(this.#longestGapMs, performance.now() - lastMs);
      lastMs = performance.now();
    }
  }
}
