/** Namespace objects for selectors and expressions: decoded once per revision, and shared. */
import { type KubernetesObject, notFound } from "@quorate/object";
import { type ObjectLookup, perRevision } from "@quorate/registry";
import type { AdmissionRequest } from "../admission.ts";

const NAMESPACES = { group: "", resource: "namespaces" };

/** Whether a request is about namespaces themselves. */
export function isAboutNamespaces({ resource }: Pick<AdmissionRequest, "resource">): boolean {
  return resource.group === "" && resource.resource === "namespaces";
}

/** The namespace that a request is in, as rules and reviews see it: that of a namespace is itself. */
export function namespaceOf(request: AdmissionRequest): string {
  return isAboutNamespaces(request) ? request.name : request.namespace;
}

/** Gives namespaces by name. */
export class NamespaceLookup {
  readonly #objects: ObjectLookup;
  readonly #decoded = perRevision((stored) => stored.decode());

  constructor(objects: ObjectLookup) {
    this.#objects = objects;
  }

  /** Without waiting; undefined where the cache does not have it. Must not be changed. */
  findCached(name: string): KubernetesObject | undefined {
    const stored = this.#objects.cached("", "namespaces")?.find("", name);
    return stored && this.#decoded(stored);
  }

  /** Must not be changed. Rejects with a 404 where there is none. */
  async get(name: string): Promise<KubernetesObject> {
    const stored = await this.#objects.find("", "namespaces", "", name);
    if (stored === undefined) throw notFound(NAMESPACES, name);
    return this.#decoded(stored);
  }
}
