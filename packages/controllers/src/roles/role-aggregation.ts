/**
 * clusterrole-aggregation-controller: a ClusterRole with an aggregation rule gets the rules of all
 * ClusterRoles that its selectors match, ordered by name, without duplicates. `admin`, `edit` and `view` are
 * aggregated roles.
 */
import { WorkQueue } from "@quorate/client/work-queue";
import {
  JsonSet,
  type LabelSelector,
  type LabelSelectorSpec,
  labelSelectorFrom,
  listIn,
  type ObjectMeta,
  objectsIn,
} from "@quorate/object";
import { IndexInformer, type ResourceStore, type StoredObject, timeSliced } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject } from "../write-as-server.ts";

const CONCURRENCY = 5;
/** Changes come in bursts, especially at start. */
const BURST_MS = 50;

interface Role {
  readonly object: StoredObject;
  readonly labels: ObjectMeta["labels"];
}

function selectorsOf(role: StoredObject): LabelSelector[] {
  const specs = objectsIn(role.valueAt("aggregationRule"), "clusterRoleSelectors");
  return specs.map((spec) => labelSelectorFrom(spec as LabelSelectorSpec));
}

/** The rules of the roles that the selectors match. Decodes only those. */
async function aggregate(selectors: readonly LabelSelector[], roles: readonly Role[]): Promise<unknown[]> {
  const rules: unknown[] = [];
  const known = new JsonSet();
  const taken = new Set<string>();
  for await (const selector of timeSliced(selectors)) {
    const selected = roles.filter(
      ({ object, labels }) => selector.matches(labels) && !taken.has(object.name),
    );
    selected.sort((a, b) => (a.object.name < b.object.name ? -1 : 1));
    for await (const { object } of timeSliced(selected)) {
      taken.add(object.name);
      for (const rule of listIn(object.decodeSparsely(), "rules")) if (known.add(rule)) rules.push(rule);
    }
  }
  return rules;
}

/** In any order, which has no effect on authorization. */
function hasSameRules(rules: readonly unknown[], wanted: readonly unknown[]): boolean {
  const known = new JsonSet();
  return (
    rules.length === wanted.length &&
    rules.every((rule) => known.add(rule)) &&
    !wanted.some((rule) => known.add(rule))
  );
}

/**
 * Watches all ClusterRoles. A change syncs only the roles that select the changed one, before or after:
 * Rancher and OLM create thousands of roles, and hundreds that aggregate.
 */
export class RoleAggregation implements Controller {
  readonly name = "clusterrole-aggregation-controller";
  readonly #context: ControllerContext;
  readonly #store: ResourceStore;
  /** Both by the informer's key. */
  readonly #roles = new Map<string, Role>();
  readonly #aggregating = new Map<string, readonly LabelSelector[]>();
  #informer: IndexInformer | undefined;
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#store = context.stores.store("rbac.authorization.k8s.io", "clusterroles");
  }

  start(): void {
    const { clock, log } = this.#context;
    this.#queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (key) => this.#sync(key),
      failed: (key, why) =>
        log("warn", "aggregated roles could not be written yet", { name: key.slice(1), why }),
    });
    this.#informer = new IndexInformer(
      { store: this.#store, clock, log },
      { set: (key, object) => this.#set(key, object), remove: (key) => this.#remove(key) },
    );
  }

  async stop(): Promise<void> {
    this.#informer?.stop();
    this.#informer = undefined;
    this.#roles.clear();
    this.#aggregating.clear();
    await this.#queue?.stop();
  }

  #set(key: string, object: StoredObject): void {
    this.#remove(key);
    const role = { object, labels: object.metadataValue("labels") };
    this.#roles.set(key, role);
    this.#enqueueSelecting(role);
    if (!object.valueAt("aggregationRule")) return;
    this.#queue?.addAfter(key, BURST_MS);
    try {
      this.#aggregating.set(key, selectorsOf(object));
    } catch {
      // Its sync fails for the same reason, and logs it.
      this.#aggregating.set(key, []);
    }
  }

  #remove(key: string): void {
    const role = this.#roles.get(key);
    this.#roles.delete(key);
    this.#aggregating.delete(key);
    if (role) this.#enqueueSelecting(role);
  }

  #enqueueSelecting({ labels }: Role): void {
    for (const [key, selectors] of this.#aggregating) {
      if (selectors.some((selector) => selector.matches(labels))) this.#queue?.addAfter(key, BURST_MS);
    }
  }

  /**
   * Deviation: a role in a cycle gets the rules of the plain roles that it reaches. If it copied those of the
   * cycle's other roles, a rule that only one of them has would be passed around without an end.
   */
  #wantedRules(key: string, object: StoredObject): Promise<unknown[]> {
    const reached = this.#reachedFrom(key);
    const roles: Role[] = [];
    const isCyclic = reached.delete(key);
    for (const [other, role] of this.#roles) {
      if (other !== key && !(isCyclic && reached.has(other))) roles.push(role);
    }
    const nested = isCyclic ? [...reached].flatMap((other) => this.#aggregating.get(other)!) : [];
    return aggregate([...selectorsOf(object), ...nested], roles);
  }

  /** The aggregating roles that one selects at any depth; itself only if another of them selects it. */
  #reachedFrom(key: string): Set<string> {
    const reached = new Set<string>();
    const pending = [key];
    for (const from of pending) {
      const selectors = this.#aggregating.get(from)!;
      for (const other of this.#aggregating.keys()) {
        if (other === from || reached.has(other)) continue;
        const { labels } = this.#roles.get(other)!;
        if (!selectors.some((selector) => selector.matches(labels))) continue;
        reached.add(other);
        if (other !== key) pending.push(other);
      }
    }
    return reached;
  }

  async #sync(key: string): Promise<undefined> {
    // Safety: from a part of the roles, it would take permissions away.
    await this.#informer?.untilCaughtUp();
    if (!this.#aggregating.has(key)) return;
    const { object } = this.#roles.get(key)!;
    const rules = await this.#wantedRules(key, object);
    const role = object.decodeSparsely();
    if (hasSameRules(listIn(role, "rules"), rules)) return;
    // Aggregation may be nested: the watch event of this write syncs the roles that select this one.
    await changeObject(this.#store, this.#context.clock, {
      namespace: "",
      name: object.name,
      uid: role.metadata.uid!,
      manager: this.name,
      change: (current) => {
        // Safety: a role that has just lost its aggregation rule keeps the rules that its writer gave it.
        if (!current["aggregationRule"]) return false;
        current["rules"] = rules;
        return true;
      },
    });
  }
}
