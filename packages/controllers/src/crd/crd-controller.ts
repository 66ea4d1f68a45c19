/**
 * The CRD naming, establishing and finalizer controllers: sets accepted names and conditions, after which
 * every member serves the CRD, and deletes the custom resources of terminating CRDs. Several CRDs are
 * reconciled concurrently; names that are reserved but not yet written count as in use.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import {
  formatTime,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { IndexInformer, type ResourceStore } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { takenNames } from "./accepted-names.ts";
import { updateCrdStatus } from "./crd-conditions.ts";
import { CLEANUP, removeInstances } from "./crd-finalizer.ts";

const CONCURRENCY = 8;

/** The cached state of a CRD. */
interface CachedCrd {
  readonly group: string;
  readonly accepted: JsonObject;
  /** It has a name conflict. */
  readonly isWaiting: boolean;
}

/** Watches and reconciles all CRDs. */
export class CrdController implements Controller {
  readonly name = "custom-resource-definitions";
  readonly #context: ControllerContext;
  readonly #crds: ResourceStore;
  readonly #known = new Map<string, CachedCrd>();
  #queue: WorkQueue | undefined;
  #informer: IndexInformer | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#crds = context.stores.store("apiextensions.k8s.io", "customresourcedefinitions");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (name) => this.#sync(name),
      failed: (name, why) => log("warn", "failed to reconcile a CRD, retrying", { name, why }),
    });
    this.#queue = queue;
    this.#informer = new IndexInformer(
      { store: this.#crds, clock, log, skipsUnreadable: true },
      {
        set: (_key, object) => {
          this.#learn(object.name, object.decode());
          queue.add(object.name);
        },
        remove: (key) => {
          this.#known.delete(key.slice("/".length));
          this.#retryConflicts();
        },
      },
    );
  }

  async stop(): Promise<void> {
    this.#informer?.stop();
    this.#informer = undefined;
    await this.#queue?.stop();
    this.#known.clear();
  }

  #learn(name: string, crd: KubernetesObject): void {
    const before = this.#known.get(name);
    const known = knownOf(crd);
    this.#known.set(name, known);
    if (before !== undefined && !jsonEqual(before.accepted, known.accepted)) this.#retryConflicts();
  }

  /** Names may have become free. */
  #retryConflicts(): void {
    for (const [name, { isWaiting }] of this.#known) if (isWaiting) this.#queue?.add(name);
  }

  async #sync(name: string): Promise<number | undefined> {
    const { clock } = this.#context;
    // Safety: a name could appear free while its CRD has not been delivered yet.
    await this.#informer?.untilCaughtUp();
    if (this.#informer === undefined) return undefined;
    const object = await findObject(this.#crds, "", name, true);
    if (object === undefined) return undefined;
    const stored = object.decode();
    const { metadata } = stored;
    if (metadata.deletionTimestamp) {
      return metadata.finalizers?.includes(CLEANUP)
        ? removeInstances(this.#context, this.#crds, object)
        : undefined;
    }
    this.#requireNamesOfGroup(stored);
    // Most events are for CRDs that need no change.
    if (!this.#updateStatus(name, stored)) return undefined;
    await changeObject(this.#crds, clock, {
      namespace: "",
      name,
      uid: metadata.uid!,
      subresource: "status",
      change: (crd) => this.#updateStatus(name, crd),
    });
    return undefined;
  }

  /** Safety: an unreadable CRD of the same group may hold the names that this one asks for. */
  #requireNamesOfGroup({ spec, status }: KubernetesObject): void {
    if (jsonEqual(objectIn(spec, "names"), objectIn(status, "acceptedNames"))) return;
    const group = stringIn(spec, "group");
    const why = this.#informer?.whyIncomplete(({ name }) => name.slice(name.indexOf(".") + 1) === group);
    if (why) throw new Error(`its names may be taken: ${why}`);
  }

  /** Updates the status in place; false if unchanged. */
  #updateStatus(name: string, crd: KubernetesObject): boolean {
    const group = stringIn(crd.spec, "group");
    const others: JsonObject[] = [];
    for (const [other, known] of this.#known) {
      if (other !== name && known.group === group) others.push(known.accepted);
    }
    const now = formatTime(this.#context.clock.wallMs());
    const isChanged = updateCrdStatus(crd, takenNames(others), now);
    // Reserve the names: another CRD may be reconciled before this one is written.
    this.#learn(name, crd);
    return isChanged;
  }
}

function knownOf({ spec, status }: KubernetesObject): CachedCrd {
  return {
    group: stringIn(spec, "group"),
    accepted: objectIn(status, "acceptedNames"),
    isWaiting: objectsIn(status, "conditions").some(
      (condition) => condition.type === "NamesAccepted" && condition.status === "False",
    ),
  };
}
