/**
 * PodNodeSelector: the pods of a namespace run on the nodes that its annotation selects, or a default for all
 * namespaces. The configuration can also list the labels that a namespace's pods may select.
 */
import {
  checkLabelValue,
  checkQualifiedName,
  isObject,
  type JsonObject,
  ownField,
  stringMapIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { NamespaceLookup } from "../../matching/namespace-lookup.ts";
import { badConfiguration, requireFields } from "../../plugin-configuration.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

type Labels = Readonly<Record<string, string>>;

const PLUGIN = "PodNodeSelector";
const FIELD = "podNodeSelectorPluginConfig";
const ANNOTATION = "scheduler.alpha.kubernetes.io/node-selector";
const DEFAULT = "clusterDefaultNodeSelector";

/** Selectors by namespace, and the default. Throws CodedError `BadAdmissionConfiguration`. */
export function readNodeSelectors(given: JsonObject): Labels {
  requireFields(PLUGIN, given, [FIELD]);
  const selectors = given[FIELD] ?? {};
  if (!isObject(selectors)) throw badConfiguration(PLUGIN, [`${FIELD} must be an object`]);
  const faults = Object.entries(selectors).flatMap(([name, text]) => {
    if (typeof text !== "string") return [`${FIELD}.${name} must be a string`];
    return parseLabels(text) === undefined ? [`${FIELD}.${name}: invalid selector: ${text}`] : [];
  });
  if (faults.length > 0) throw badConfiguration(PLUGIN, faults);
  return stringMapIn(given, FIELD);
}

/** Merges the selectors into new pods. */
export class PodNodeSelector implements AdmissionPlugin {
  readonly name = PLUGIN;
  readonly #namespaces: NamespaceLookup;
  readonly #selectors: Labels;

  constructor(objects: ObjectLookup, selectors: Labels = {}) {
    this.#namespaces = new NamespaceLookup(objects);
    this.#selectors = selectors;
  }

  concerns(target: AdmissionTarget): boolean {
    return target.operation === "CREATE" && isObjectOf(target, "", "pods");
  }

  async mutate(request: AdmissionRequest): Promise<void> {
    const wanted = await this.#wantedBy(request);
    const spec = request.object!.spec as JsonObject;
    const merged = { ...wanted, ...stringMapIn(spec, "nodeSelector") };
    if (Object.keys(merged).length > 0) spec.nodeSelector = merged;
  }

  async validate(request: AdmissionRequest): Promise<void> {
    await this.#wantedBy(request);
    const allowed = parseLabels(ownField(this.#selectors, request.namespace) ?? "") ?? {};
    if (Object.keys(allowed).length === 0) return;
    const own = Object.entries(stringMapIn(request.object!.spec, "nodeSelector"));
    if (own.every(([key, value]) => allowed[key] === value)) return;
    throw deny(request, "pod node label selector labels conflict with its namespace whitelist");
  }

  /** What the namespace selects; rejects pods that select something else. */
  async #wantedBy(request: AdmissionRequest): Promise<Labels> {
    const { metadata } = await this.#namespaces.get(request.namespace);
    const text = metadata.annotations?.[ANNOTATION] ?? this.#selectors[DEFAULT] ?? "";
    const wanted = parseLabels(text);
    if (wanted === undefined) {
      throw deny(request, `invalid selector in ${ANNOTATION} of namespace ${request.namespace}: ${text}`);
    }
    const own = stringMapIn(request.object!.spec, "nodeSelector");
    if (Object.entries(wanted).every(([key, value]) => (ownField(own, key) ?? value) === value))
      return wanted;
    throw deny(request, "pod node label selector conflicts with its namespace node label selector");
  }
}

/** `a=b,c=d`; undefined where it is none. */
function parseLabels(text: string): Labels | undefined {
  const labels: Record<string, string> = {};
  for (const part of text === "" ? [] : text.split(",")) {
    const [key = "", value, ...rest] = part.split("=").map((side) => side.trim());
    if (value === undefined || rest.length > 0) return undefined;
    if (checkQualifiedName(key).length > 0 || checkLabelValue(value).length > 0) return undefined;
    labels[key] = value;
  }
  return labels;
}
