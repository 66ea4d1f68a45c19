/** A cache with one value per (operation, resource, subresource). */
import type { ResourceTable } from "@quorate/schema";
import type { AdmissionTarget } from "./admission.ts";

/** Bound: operations x resources x subresources; entries of deleted CRDs are garbage collected. */
export class ByTarget<Value> {
  readonly #make: (target: AdmissionTarget) => Value;
  #known = new WeakMap<ResourceTable, Map<string, Value>>();

  constructor(make: (target: AdmissionTarget) => Value) {
    this.#make = make;
  }

  get(target: AdmissionTarget): Value {
    const { operation, resource, subresource } = target;
    let values = this.#known.get(resource);
    if (values === undefined) {
      values = new Map();
      this.#known.set(resource, values);
    }
    const key = subresource === "" ? operation : `${operation}/${subresource}`;
    let value = values.get(key);
    if (value === undefined) {
      value = this.#make(target);
      values.set(key, value);
    }
    return value;
  }

  /** Invalidates all entries. */
  clear(): void {
    this.#known = new WeakMap();
  }
}
