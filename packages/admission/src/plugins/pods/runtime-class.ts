/** RuntimeClass: sets a pod's overhead and scheduling constraints from its RuntimeClass. */
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  ownField,
  semanticEqual,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";
import { mergeTolerations } from "./tolerations.ts";

const DIFFERS = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";
const UNFOUNDED = "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";

/** Applies and validates the RuntimeClass of a new pod. */
export class RuntimeClass implements AdmissionPlugin {
  readonly name = "RuntimeClass";
  readonly #objects: ObjectLookup;

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  concerns(target: AdmissionTarget): boolean {
    return target.operation === "CREATE" && isObjectOf(target, "", "pods");
  }

  mutate(request: AdmissionRequest): void | Promise<void> {
    if (classNameOf(request) !== "") return this.#take(request);
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    if (classNameOf(request) !== "") return this.#compare(request);
    if (hasField(request.object!.spec, "overhead")) throw deny(request, UNFOUNDED);
  }

  async #take(request: AdmissionRequest): Promise<void> {
    const found = await this.#classOf(request);
    const pod = request.object!;
    pod.spec ??= {};
    const { spec } = pod;
    if (hasField(found, "overhead")) {
      const overhead = objectIn(objectIn(found, "overhead"), "podFixed");
      const sent = objectIn(spec, "overhead");
      if (Object.keys(sent).length > 0 && !semanticEqual(sent, overhead, "overhead"))
        throw deny(request, DIFFERS);
      if (Object.keys(overhead).length > 0) spec.overhead = { ...overhead };
    }
    if (hasField(found, "scheduling")) schedule(request, spec, objectIn(found, "scheduling"));
  }

  async #compare(request: AdmissionRequest): Promise<void> {
    const found = await this.#classOf(request);
    const spec = request.object!.spec;
    if (!hasField(found, "overhead")) {
      if (hasField(spec, "overhead")) throw deny(request, UNFOUNDED);
      return;
    }
    const overhead = objectIn(objectIn(found, "overhead"), "podFixed");
    if (!semanticEqual(spec?.overhead, overhead, "overhead")) throw deny(request, DIFFERS);
  }

  async #classOf(request: AdmissionRequest): Promise<KubernetesObject> {
    const name = classNameOf(request);
    const found = await this.#objects.find("node.k8s.io", "runtimeclasses", "", name);
    if (found === undefined) throw deny(request, `pod rejected: RuntimeClass "${name}" not found`);
    return found.decodeSparsely();
  }
}

function classNameOf({ object }: AdmissionRequest): string {
  return stringIn(object!.spec, "runtimeClassName");
}

function schedule(request: AdmissionRequest, spec: JsonObject, scheduling: JsonObject): void {
  const selector = { ...stringMapIn(spec, "nodeSelector") };
  for (const [key, value] of Object.entries(stringMapIn(scheduling, "nodeSelector"))) {
    const own = ownField(selector, key);
    if (own !== undefined && own !== value) {
      const wanted = `runtimeClass.scheduling.nodeSelector[${key}] = ${value}`;
      throw deny(request, `conflict: ${wanted}; pod.spec.nodeSelector[${key}] = ${own}`);
    }
    selector[key] = value;
  }
  if (Object.keys(selector).length > 0) spec.nodeSelector = selector;
  const tolerations = mergeTolerations(objectsIn(spec, "tolerations"), objectsIn(scheduling, "tolerations"));
  if (tolerations.length > 0) spec.tolerations = tolerations;
}
