/**
 * Object stores whose writes pass through admission. Built-in controllers use them, so that webhooks,
 * policies and plugins see the same writes as from a kube-controller-manager.
 */

import type { UserInfo } from "@quorate/auth";
import { cloneObject, type JsonObject, type KubernetesObject } from "@quorate/object";
import type { DeleteOptions, ObjectStores, ResourceStore, WriteContext } from "@quorate/registry";
import type { Admission, AdmissionRequest, Operation } from "./admission.ts";

/** Returns the chain; called at the first write. */
export type FindAdmission = () => Promise<Admission>;

/** Reads go straight to the stores, writes come from `user`. */
export function admittedStores(stores: ObjectStores, admission: FindAdmission, user: UserInfo): ObjectStores {
  const known = new WeakMap<ResourceStore, ResourceStore>();
  const admitted = (store: ResourceStore): ResourceStore => {
    let wrapped = known.get(store);
    if (wrapped === undefined) {
      wrapped = new AdmittedStore(store, admission, user);
      known.set(store, wrapped);
    }
    return wrapped;
  };
  return {
    store: (group, resource) => admitted(stores.store(group, resource)),
    storeOf: (resource) => admitted(stores.storeOf(resource)),
    findExtent: (resource) => stores.findExtent(resource),
    count: (resource) => stores.count(resource),
    statistics: () => stores.statistics(),
    get revision() {
      return stores.revision;
    },
    findRevisionAt: (wallMs, resource) => stores.findRevisionAt(wallMs, resource),
    ageMs: (resource) => stores.ageMs(resource),
    outageMs: (resource) => stores.outageMs(resource),
    latest: (resource) => stores.latest(resource),
    alignCaches: () => stores.alignCaches(),
    image: () => stores.image(),
    ready: () => stores.ready(),
    close: () => stores.close(),
  };
}

type Update = ResourceStore["update"];

class AdmittedStore implements ResourceStore {
  readonly #store: ResourceStore;
  readonly #admission: FindAdmission;
  readonly #user: UserInfo;
  readonly get: ResourceStore["get"];
  readonly list: ResourceStore["list"];
  readonly watch: ResourceStore["watch"];

  constructor(store: ResourceStore, admission: FindAdmission, user: UserInfo) {
    this.#store = store;
    this.#admission = admission;
    this.#user = user;
    this.get = store.get.bind(store);
    this.list = store.list.bind(store);
    this.watch = store.watch.bind(store);
  }

  get resource(): ResourceStore["resource"] {
    return this.#store.resource;
  }

  async create(object: KubernetesObject, context: WriteContext): ReturnType<ResourceStore["create"]> {
    const admission = await this.#admission();
    await admission.mutate(this.#request("CREATE", context, object, undefined));
    return this.#store.create(object, this.#withAdmission(admission, "CREATE", context));
  }

  async update(...[namespace, name, change, context, options]: Parameters<Update>): ReturnType<Update> {
    const admission = await this.#admission();
    const target = {
      operation: "UPDATE",
      resource: this.resource,
      subresource: context.subresource,
    } as const;
    if (!admission.mutates(target) && !admission.validates(target)) {
      return this.#store.update(namespace, name, change, context, options);
    }
    const changeAdmitted: typeof change = async (current) => {
      const before = current && cloneObject(current);
      const next = await change(current);
      await admission.mutate(this.#request(before ? "UPDATE" : "CREATE", context, next, before));
      return next;
    };
    const evaluated = this.#withAdmission(admission, "UPDATE", context);
    return this.#store.update(namespace, name, changeAdmitted, evaluated, options);
  }

  async delete(
    namespace: string,
    name: string,
    options: DeleteOptions,
    context: WriteContext,
  ): ReturnType<ResourceStore["delete"]> {
    const evaluated = this.#withAdmission(await this.#admission(), "DELETE", context, options);
    return this.#store.delete(namespace, name, options, evaluated);
  }

  async deleteCollection(
    ...[list, options, context]: Parameters<ResourceStore["deleteCollection"]>
  ): ReturnType<ResourceStore["deleteCollection"]> {
    const evaluated = this.#withAdmission(await this.#admission(), "DELETE", context, options);
    return this.#store.deleteCollection(list, options, evaluated);
  }

  /** The context with the validating plugins, or with all that handle a deletion. */
  #withAdmission(
    admission: Admission,
    operation: Operation,
    context: WriteContext,
    options: DeleteOptions = {},
  ): WriteContext {
    const target = { operation, resource: this.resource, subresource: context.subresource };
    const isDeletion = operation === "DELETE";
    if (!admission.validates(target) && !(isDeletion && admission.mutates(target))) return context;
    return {
      ...context,
      admit: async (next, current, graceSeconds) => {
        await context.admit?.(next, current, graceSeconds);
        if (!isDeletion) {
          const actual = current === undefined ? "CREATE" : operation;
          return admission.validate(this.#request(actual, context, next, current));
        }
        const effective = {
          ...options,
          ...(graceSeconds !== undefined && { gracePeriodSeconds: graceSeconds }),
        };
        const request = this.#request("DELETE", context, undefined, current, effective);
        await admission.mutate(request);
        return admission.validate(request);
      },
    };
  }

  #request(
    operation: Operation,
    { namespace, subresource, dryRun, warn }: WriteContext,
    object: KubernetesObject | undefined,
    oldObject: KubernetesObject | undefined,
    options: DeleteOptions = {},
  ): AdmissionRequest {
    const kind = `${operation[0]}${operation.slice(1).toLowerCase()}Options`;
    const { resource } = this;
    return {
      operation,
      resource,
      subresource,
      kind: resource,
      dryRun,
      object,
      oldObject,
      namespace: resource.namespaced ? namespace || (oldObject?.metadata.namespace ?? "") : "",
      name: (object ?? oldObject)?.metadata.name ?? "",
      user: this.#user,
      options: { ...(options as JsonObject), kind, apiVersion: "meta.k8s.io/v1" },
      warn: (text) => warn?.(text),
    };
  }
}
