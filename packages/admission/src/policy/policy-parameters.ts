/**
 * The parameters that a binding gives its policy: one object by name or all that a selector selects, of any
 * kind that the server stores. Read from the watch cache, decoded once for each revision.
 */
import {
  type JsonObject,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  objectIn,
  StatusError,
  stringIn,
} from "@quorate/object";
import type { ObjectStores, ResourceStore, StoredObject } from "@quorate/registry";
import { parseApiVersion, type ResourceTable, type SchemaRegistry } from "@quorate/schema";
import type { ParamKind } from "./stored-policy.ts";

const FROM_CACHE = { resourceVersion: "0" } as const;

/** Why a policy or a binding can't be used on a request, in kube-apiserver's words. */
export class PolicySetupError extends Error {}

/** Finds parameters for all policies of a plugin. */
export class PolicyParameters {
  readonly #stores: ObjectStores;
  readonly #schema: SchemaRegistry;
  readonly #decoded = new WeakMap<StoredObject, KubernetesObject>();

  constructor(stores: ObjectStores, schema: SchemaRegistry) {
    this.#stores = stores;
    this.#schema = schema;
  }

  /** The resource of a policy's parameters; throws PolicySetupError where the server has none such. */
  resourceOf({ apiVersion, kind }: ParamKind): ResourceTable {
    const { group, version } = parseApiVersion(apiVersion) ?? { group: "", version: apiVersion };
    const resource = this.#schema.findResourceOfKind(group, version, kind);
    if (resource !== undefined) return resource;
    const name = `${group}/${version}, Kind=${kind}`;
    throw new PolicySetupError(`failed to find resource referenced by paramKind: '${name}'`);
  }

  /**
   * What `paramRef` refers to for a request in `namespace`; none where there is nothing and the binding
   * allows it. Rejects with PolicySetupError where it can't be used. Shared objects, not to be changed.
   */
  async find(kind: ParamKind, ref: JsonObject, namespace: string): Promise<readonly KubernetesObject[]> {
    const resource = this.resourceOf(kind);
    const place = placeOf(resource, stringIn(ref, "namespace"), namespace);
    const name = stringIn(ref, "name");
    const store = this.#storeOf(resource, kind);
    const found = name === "" ? await selected(store, place, ref) : await named(store, place, name);
    if (found.length === 0 && stringIn(ref, "parameterNotFoundAction") === "Deny") {
      const text = "no params found for policy binding with `Deny` parameterNotFoundAction";
      throw new PolicySetupError(text);
    }
    return found.map((stored) => this.#decode(stored, resource));
  }

  #storeOf(resource: ResourceTable, { apiVersion, kind }: ParamKind): ResourceStore {
    try {
      return this.#stores.storeOf(resource);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      const shown = `&ParamKind{APIVersion:${apiVersion},Kind:${kind},}`;
      throw new PolicySetupError(`paramKind kind \`${shown}\` not yet synced to use for admission`);
    }
  }

  #decode(stored: StoredObject, resource: ResourceTable): KubernetesObject {
    let object = this.#decoded.get(stored);
    if (object === undefined) {
      object = this.#schema.kindOf(resource).fromStorage(stored.decode());
      this.#decoded.set(stored, object);
    }
    return object;
  }
}

function placeOf({ namespaced }: ResourceTable, wanted: string, ofRequest: string): string {
  if (!namespaced) {
    if (wanted === "") return "";
    const text = "paramRef.namespace must not be provided for a cluster-scoped `paramKind`";
    throw new PolicySetupError(text);
  }
  if (wanted === "" && ofRequest === "") {
    const text = "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources";
    throw new PolicySetupError(text);
  }
  return wanted || ofRequest;
}

async function selected(
  store: ResourceStore,
  namespace: string,
  ref: JsonObject,
): Promise<readonly StoredObject[]> {
  const labelSelector = labelSelectorFrom(objectIn(ref, "selector") as LabelSelectorSpec);
  return (await store.list({ namespace, labelSelector, ...FROM_CACHE })).items;
}

/** The cache may lag behind by a moment: a miss is read from the store. */
async function named(
  store: ResourceStore,
  namespace: string,
  name: string,
): Promise<readonly StoredObject[]> {
  for (const point of [FROM_CACHE, {}]) {
    try {
      return [await store.get(namespace, name, point)];
    } catch (error) {
      if (!(error instanceof StatusError) || error.status.code !== 404) throw error;
    }
  }
  return [];
}
