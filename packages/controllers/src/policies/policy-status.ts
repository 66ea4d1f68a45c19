/**
 * Type-checks the CEL expressions of every new or changed ValidatingAdmissionPolicy against the resources
 * that it matches, and writes warnings to its status. Changes are debounced, so that a client that writes a
 * policy in several steps does not conflict with status updates.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import { policyWarnings } from "@quorate/kinds";
import { type JsonObject, type KubernetesObject, numberIn } from "@quorate/object";
import { ObjectInformer, type ResourceStore, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";

const GROUP = "admissionregistration.k8s.io";
const MANAGER = "validatingadmissionpolicy-status";
const REST_MS = 1000;

/** Watches and type-checks all policies. */
export class PolicyStatus implements Controller {
  readonly name = "validatingadmissionpolicy-status-controller";
  readonly #context: ControllerContext;
  readonly #policies: ResourceStore;
  readonly #restMs: number;
  /** When each pending policy last changed. */
  readonly #changedAt = new Map<string, number>();
  #queue: WorkQueue | undefined;
  #follower: ObjectInformer | undefined;

  constructor(context: ControllerContext, restMs: number = REST_MS) {
    this.#context = context;
    this.#policies = context.stores.store(GROUP, "validatingadmissionpolicies");
    this.#restMs = restMs;
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      // Type checking is CPU-bound: one policy per event loop turn.
      concurrency: 1,
      run: (name) => this.#sync(name),
      failed: (name, why) => log("warn", "the types of a policy could not be checked yet", { name, why }),
    });
    this.#queue = queue;
    this.#follower = new ObjectInformer(
      { store: this.#policies, clock, log, skipsUnreadable: true },
      {
        seen: (object) => this.#seen(object, queue),
        gone: ({ name }) => void this.#changedAt.delete(name),
        goneUnreadable: ({ name }) => void this.#changedAt.delete(name),
      },
    );
    this.#follower.start();
  }

  async stop(): Promise<void> {
    this.#follower?.stop();
    await this.#queue?.stop();
    this.#changedAt.clear();
  }

  #seen(object: StoredObject, queue: WorkQueue): void {
    if (isChecked(object.decode())) return;
    this.#changedAt.set(object.name, this.#context.clock.now());
    queue.addAfter(object.name, this.#restMs);
  }

  async #sync(name: string): Promise<number | undefined> {
    const { clock, schema } = this.#context;
    const changedAt = this.#changedAt.get(name);
    // A retry has waited already.
    const left = changedAt === undefined ? 0 : changedAt + this.#restMs - clock.now();
    if (left > 0) return left;
    this.#changedAt.delete(name);
    const policy = (await findObject(this.#policies, "", name, true))?.decode();
    if (policy === undefined || isChecked(policy)) return undefined;
    const { generation } = policy.metadata;
    const warnings = policyWarnings(schema, policy);
    const typeChecking = warnings.length === 0 ? {} : { expressionWarnings: warnings };
    await changeObject(this.#policies, clock, {
      namespace: "",
      name,
      uid: policy.metadata.uid!,
      subresource: "status",
      manager: MANAGER,
      change: (current) => {
        if (current.metadata.generation !== generation) return false;
        const status = { ...current.status, observedGeneration: generation!, typeChecking };
        current.status = status as unknown as JsonObject;
        return true;
      },
    });
    return undefined;
  }
}

function isChecked({ metadata, status }: KubernetesObject): boolean {
  return (metadata.generation ?? 0) <= numberIn(status, "observedGeneration");
}
