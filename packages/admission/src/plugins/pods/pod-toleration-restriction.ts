/**
 * PodTolerationRestriction: the pods of a namespace get its default tolerations, and may have no others than
 * it allows. Both are set in annotations of the namespace, or for all namespaces in the configuration.
 */
import { type JsonObject, JsonSet, objectsIn, parseJson } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { NamespaceLookup } from "../../matching/namespace-lookup.ts";
import { badConfiguration, requireShape } from "../../plugin-configuration.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";
import { isBestEffort } from "../limits/quota-scopes.ts";
import { readTolerations } from "./read-tolerations.ts";
import { mergeTolerations, TolerationIndex } from "./tolerations.ts";

/** For namespaces without annotations. */
export interface TolerationRestriction {
  readonly default: readonly JsonObject[];
  readonly whitelist: readonly JsonObject[];
}

const PLUGIN = "PodTolerationRestriction";
const PREFIX = "scheduler.alpha.kubernetes.io/";
const SHAPE = {
  plugin: PLUGIN,
  kind: "Configuration",
  group: "podtolerationrestriction.admission.k8s.io",
  versions: ["v1alpha1"],
  fields: ["default", "whitelist"],
};

/** Throws CodedError `BadAdmissionConfiguration`. */
export function readTolerationRestriction(given: JsonObject): TolerationRestriction {
  requireShape(given, SHAPE);
  const defaults = readTolerations(given.default ?? [], "default");
  const whitelist = readTolerations(given.whitelist ?? [], "whitelist");
  const faults = [defaults, whitelist].flatMap((read) => [...read.faults, ...read.unknown]);
  if (faults.length > 0) throw badConfiguration(PLUGIN, faults);
  return { default: defaults.tolerations, whitelist: whitelist.tolerations };
}

/** Merges and checks the tolerations of pods. */
export class PodTolerationRestriction implements AdmissionPlugin {
  readonly name = PLUGIN;
  readonly #namespaces: NamespaceLookup;
  readonly #fallback: TolerationRestriction;

  constructor(objects: ObjectLookup, fallback: TolerationRestriction = { default: [], whitelist: [] }) {
    this.#namespaces = new NamespaceLookup(objects);
    this.#fallback = fallback;
  }

  concerns(target: AdmissionTarget): boolean {
    return (target.operation === "CREATE" || target.operation === "UPDATE") && isObjectOf(target, "", "pods");
  }

  async mutate(request: AdmissionRequest): Promise<void> {
    const pod = request.object!;
    const extra: JsonObject[] = [];
    if (request.operation === "CREATE") {
      extra.push(...((await this.#listOf(request, "defaultTolerations")) ?? this.#fallback.default));
    }
    if (!isBestEffort(pod)) {
      extra.push({ key: "node.kubernetes.io/memory-pressure", operator: "Exists", effect: "NoSchedule" });
    }
    if (extra.length > 0) {
      pod.spec!["tolerations"] = mergeTolerations(objectsIn(pod.spec, "tolerations"), extra);
    }
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const own = objectsIn(request.object!.spec, "tolerations");
    if (own.length === 0) return;
    const given = await this.#listOf(request, "tolerationsWhitelist");
    const allowed = given ?? this.#fallback.whitelist;
    if (allowed.length === 0) return;
    const [equal, wider] = [new JsonSet(allowed), new TolerationIndex(allowed)];
    if (own.every((one) => equal.has(one) || wider.hasWider(one))) return;
    const scope = given === undefined ? "cluster" : "namespace";
    const what = "pod tolerations (possibly merged with namespace default tolerations)";
    throw deny(request, `${what} conflict with its ${scope} whitelist`);
  }

  /** Undefined if the namespace has no such annotation. */
  async #listOf(request: AdmissionRequest, name: string): Promise<readonly JsonObject[] | undefined> {
    const { metadata } = await this.#namespaces.get(request.namespace);
    const text = metadata.annotations?.[PREFIX + name];
    if (text === undefined) return undefined;
    if (text === "") return [];
    const source = `annotation ${PREFIX}${name} of its namespace`;
    let list: unknown;
    try {
      list = parseJson(text);
    } catch {
      throw deny(request, `${source} is no list of tolerations`);
    }
    const { tolerations, faults, unknown } = readTolerations(list ?? [], name);
    if (faults.length > 0) throw deny(request, `${source} is no list of tolerations: ${faults[0]}`);
    if (unknown.length > 0) request.warn(`${source}: ${unknown[0]}`);
    return tolerations;
  }
}
