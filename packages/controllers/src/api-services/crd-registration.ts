/**
 * CRD auto-registration: creates an APIService for every group version of a CRD, and deletes it once its CRDs
 * are gone. One that a user created is left alone: it may point to an aggregated API server.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import type { KubernetesObject } from "@quorate/object";
import { IndexInformer, ObjectInformer, type ResourceStore } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { createIfAbsent, hasStatus, serverContext } from "../write-as-server.ts";

const MANAGED = "kube-aggregator.kubernetes.io/automanaged";
/** CRD changes come in bursts. */
const BURST_MS = 50;
const ALL = "all";

/** Watches CRDs and APIServices. */
export class CrdRegistration implements Controller {
  readonly name = "crd-autoregister";
  readonly #context: ControllerContext;
  readonly #store: ResourceStore;
  readonly #crds: ResourceStore;
  /** The uid of each APIService that this controller may delete; undefined for the others. */
  readonly #known = new Map<string, string | undefined>();
  #queue: WorkQueue | undefined;
  #apiServices: IndexInformer | undefined;
  #follower: ObjectInformer | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#store = context.stores.store("apiregistration.k8s.io", "apiservices");
    this.#crds = context.stores.store("apiextensions.k8s.io", "customresourcedefinitions");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: 1,
      run: () => this.#sync(),
      failed: (_key, why) => log("warn", "APIServices of custom resources could not be written yet", { why }),
    });
    this.#queue = queue;
    const due = () => queue.addAfter(ALL, BURST_MS);
    this.#known.clear();
    this.#apiServices = new IndexInformer(
      { store: this.#store, clock, log },
      {
        set: (_key, object) => {
          const { labels, uid } = object.decode().metadata;
          this.#known.set(object.name, labels?.[MANAGED] === "true" ? uid : undefined);
          due();
        },
        remove: (key) => {
          this.#known.delete(key.slice(1));
          due();
        },
      },
    );
    this.#follower = new ObjectInformer(
      { store: this.#crds, clock, log },
      { seen: due, gone: due, restarted: due },
    );
    this.#follower.start();
  }

  async stop(): Promise<void> {
    this.#apiServices?.stop();
    this.#follower?.stop();
    await this.#queue?.stop();
  }

  async #sync(): Promise<undefined> {
    await this.#apiServices?.untilCaughtUp();
    const { schema, clock } = this.#context;
    const wanted = new Map<string, KubernetesObject>();
    for (const { group, version } of schema.crdResources()) {
      const name = `${version}.${group}`;
      if (!wanted.has(name)) wanted.set(name, apiServiceOf(name, group, version));
    }
    for (const [name, object] of wanted) {
      if (!this.#known.has(name)) await createIfAbsent(this.#store, clock, object);
    }
    for (const [name, uid] of [...this.#known]) {
      if (uid === undefined || wanted.has(name)) continue;
      await this.#store
        .delete("", name, { preconditions: { uid } }, serverContext(clock, ""))
        .catch(ignoreGone);
    }
    return undefined;
  }
}

function apiServiceOf(name: string, group: string, version: string): KubernetesObject {
  return {
    kind: "APIService",
    apiVersion: "apiregistration.k8s.io/v1",
    metadata: { name, labels: { [MANAGED]: "true" } },
    // Lower priority than all built-in groups; versions are ordered by name.
    spec: { group, version, groupPriorityMinimum: 1000, versionPriority: 100 },
  };
}

/** It was deleted or changed concurrently: a watch event follows. */
function ignoreGone(error: unknown): void {
  if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
}
