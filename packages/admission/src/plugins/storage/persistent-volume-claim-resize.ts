/** PersistentVolumeClaimResize: a claim may grow only if its StorageClass allows volume expansion. */
import { isTrueIn, type KubernetesObject, objectIn, Quantity, stringIn } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isObjectOf } from "../../target.ts";

const CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
const UNSUPPORTED =
  "only dynamically provisioned pvc can be resized and " +
  "the storageclass that provisions the pvc must support resize";

/** Evaluates updates of claims. */
export class PersistentVolumeClaimResize implements AdmissionPlugin {
  readonly name = "PersistentVolumeClaimResize";
  readonly #objects: ObjectLookup;

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  concerns(target: AdmissionTarget): boolean {
    return target.operation === "UPDATE" && isObjectOf(target, "", "persistentvolumeclaims");
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    const { object, oldObject } = request;
    if (!object || !oldObject || sizeOf(object).compare(sizeOf(oldObject)) <= 0) return;
    if (stringIn(oldObject.status, "phase") !== "Bound") {
      throw deny(request, "Only bound persistent volume claims can be expanded");
    }
    const name = classOf(object);
    if (name === "" || name !== classOf(oldObject)) throw deny(request, UNSUPPORTED);
    return this.#requireExpansion(request, name);
  }

  async #requireExpansion(request: AdmissionRequest, name: string): Promise<void> {
    const found = await this.#objects.find("storage.k8s.io", "storageclasses", "", name);
    if (!isTrueIn(found?.decode(), "allowVolumeExpansion")) throw deny(request, UNSUPPORTED);
  }
}

function sizeOf({ spec }: KubernetesObject): Quantity {
  const { storage } = objectIn(objectIn(spec, "resources"), "requests");
  return storage === undefined ? Quantity.zero : Quantity.parse(storage as string);
}

function classOf({ metadata, spec }: KubernetesObject): string {
  return metadata.annotations?.[CLASS_ANNOTATION] ?? stringIn(spec, "storageClassName");
}
