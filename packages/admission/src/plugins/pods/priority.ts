/** Priority: resolves the PriorityClass of a new pod or pod group, and allows at most one default class. */
import type { FeatureGates } from "@quorate/base/feature-gates";
import { isTrueIn, type JsonObject, type KubernetesObject, numberIn, stringIn } from "@quorate/object";
import { type ObjectLookup, perRevision } from "@quorate/registry";
import type { PodSpec } from "@quorate/schema/api/core/v1";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

const GROUP = "scheduling.k8s.io";
const CLASSES = "priorityclasses";
/** What messages call them, by resource. */
const POD_GROUPS = new Map([
  ["podgroups", "pod group"],
  ["compositepodgroups", "composite pod group"],
]);
const DEFAULT_PREEMPTION = "PreemptLowerPriority";

interface Standing {
  readonly className: string;
  readonly priority: number;
  /** "" if the class sets no preemptionPolicy. */
  readonly preemption: string;
}

const NO_CLASS: Standing = { className: "", priority: 0, preemption: DEFAULT_PREEMPTION };

const readClass = perRevision((stored) => {
  const object = stored.decode();
  return {
    className: stored.name,
    priority: numberIn(object, "value"),
    preemption: stringIn(object, "preemptionPolicy"),
    isDefault: isTrueIn(object, "globalDefault"),
  };
});

/** Fills in the priority of new pods, and keeps it. */
export class Priority implements AdmissionPlugin {
  readonly name = "Priority";
  readonly #objects: ObjectLookup;
  readonly #gates: FeatureGates;

  constructor(objects: ObjectLookup, gates: FeatureGates) {
    this.#gates = gates;
    this.#objects = objects;
  }

  concerns(target: AdmissionTarget): boolean {
    if (target.operation !== "CREATE" && target.operation !== "UPDATE") return false;
    const { resource } = target.resource;
    if (POD_GROUPS.has(resource)) return target.operation === "CREATE" && isObjectOf(target, GROUP, resource);
    return isObjectOf(target, "", "pods") || isObjectOf(target, GROUP, CLASSES);
  }

  mutate(request: AdmissionRequest): void | Promise<void> {
    if (request.resource.resource === CLASSES) return;
    const pod = request.object!;
    pod.spec ??= {};
    if (request.operation === "CREATE") return this.#setPriority(request, pod.spec);
    keep(pod.spec, request.oldObject?.spec, "priority");
    keep(pod.spec, request.oldObject?.spec, "preemptionPolicy");
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    const { object } = request;
    if (request.resource.resource === CLASSES && isTrueIn(object, "globalDefault")) {
      return this.#requireOneDefault(request, object!);
    }
  }

  async #setPriority(request: AdmissionRequest, spec: JsonObject): Promise<void> {
    const name = stringIn(spec, "priorityClassName");
    const { className, priority, preemption } =
      name === "" ? ((await this.#defaultClass()) ?? NO_CLASS) : await this.#standingOf(request, name);
    if (className !== "") spec.priorityClassName = className;
    const podGroup = POD_GROUPS.get(request.resource.resource);
    if (typeof spec.priority === "number" && spec.priority !== priority) {
      if (podGroup === undefined)
        throw deny(request, given("integer value of priority", "pod", spec.priority, priority));
      const computed = `the priority computed (${priority}) based on the priority class set in the spec`;
      throw deny(request, `priority set in the ${podGroup} (${spec.priority}) must match ${computed}`);
    }
    spec.priority = priority;
    if (preemption === "" || (podGroup && !this.#gates.isEnabled("PodGroupPreemptionPolicy"))) return;
    const wanted = (spec as PodSpec).preemptionPolicy;
    if (wanted !== undefined && wanted !== preemption) {
      throw deny(request, given("string value of PreemptionPolicy", podGroup ?? "pod", wanted, preemption));
    }
    spec.preemptionPolicy = preemption;
  }

  async #standingOf(request: AdmissionRequest, name: string): Promise<Standing> {
    const found = await this.#objects.find(GROUP, CLASSES, "", name);
    if (found === undefined) throw deny(request, `no PriorityClass with name ${name} was found`);
    return readClass(found);
  }

  /** If a race left several defaults, the lowest wins. */
  async #defaultClass(): Promise<Standing | undefined> {
    const classes = (await this.#objects.listStored(GROUP, CLASSES)).map(readClass);
    return classes.filter(({ isDefault }) => isDefault).sort((a, b) => a.priority - b.priority)[0];
  }

  async #requireOneDefault(request: AdmissionRequest, object: KubernetesObject): Promise<void> {
    const other = (await this.#defaultClass())?.className;
    if (other === undefined || (request.operation === "UPDATE" && other === object.metadata.name)) return;
    const why = "is already marked as default. Only one default can exist";
    throw deny(request, `PriorityClass ${other} ${why}`);
  }
}

function given(what: string, owner: string, sent: unknown, computed: unknown): string {
  const head = `the ${what} (${String(sent)}) must not be provided in ${owner} spec`;
  const why = `priority admission controller computed ${String(computed)} from the given PriorityClass name`;
  return `${head}; ${why}`;
}

function keep(spec: JsonObject, old: JsonObject | undefined, key: string): void {
  if (spec[key] === undefined && old?.[key] !== undefined) spec[key] = old[key];
}
