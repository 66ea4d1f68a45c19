/**
 * NamespaceLifecycle: nothing is created in a namespace that is absent (404) or terminating (403), and system
 * namespaces can't be deleted. Updates and deletions are always let through, so that a terminating namespace
 * can be emptied.
 */
import type { Clock } from "@quorate/base";
import { forbiddenAccess, notFound, stringIn } from "@quorate/object";
import { ObjectLookup, type ObjectStores, perRevision } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { LiveLookups } from "../../live-lookups.ts";
import { deny } from "../../rejection.ts";

const IMMORTAL: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);
const NAMESPACES = { group: "", resource: "namespaces" };
/** Access reviews work in any namespace, so that they don't reveal whether it exists. */
const REVIEWS: ReadonlySet<string> = new Set(["localsubjectaccessreviews"]);
/** Safety: half of the time after which a deleted namespace is emptied; the rest is for the write. */
const LAG_MS_MAX = 500;

/** Checks creations in namespaces and deletions of namespaces. */
export class NamespaceLifecycle implements AdmissionPlugin {
  readonly name = "NamespaceLifecycle";
  readonly #objects: ObjectLookup;
  readonly #lookups: LiveLookups;
  readonly #isTerminating = perRevision(
    (namespace) => stringIn(namespace.decode().status, "phase") === "Terminating",
  );

  constructor(stores: ObjectStores, clock: Clock) {
    this.#objects = new ObjectLookup(stores);
    this.#lookups = new LiveLookups(stores, "namespaces", clock, LAG_MS_MAX);
  }

  concerns({ operation, resource }: AdmissionTarget): boolean {
    if (isNamespaces(resource)) return operation === "DELETE";
    return resource.namespaced && operation === "CREATE" && !REVIEWS.has(resource.resource);
  }

  mutate(request: AdmissionRequest): void | Promise<void> {
    if (request.operation !== "DELETE") {
      if (request.namespace === "") return;
      const refreshed = this.#lookups.refresh();
      if (refreshed) return refreshed.then(() => this.#requireLiving(request));
      const known = this.#objects.cached("", "namespaces")?.find("", request.namespace);
      return known !== undefined && !this.#isTerminating(known) ? undefined : this.#requireLiving(request);
    }
    if (!IMMORTAL.has(request.name)) return;
    throw forbiddenAccess(NAMESPACES, request.name, "this namespace may not be deleted");
  }

  /** Safety: a namespace can be removed while a webhook is called, and the object would outlive it. */
  recheck(request: AdmissionRequest): void | Promise<void> {
    return this.mutate(request);
  }

  async #requireLiving(request: AdmissionRequest): Promise<void> {
    const { namespace } = request;
    const found = await this.#objects.find("", "namespaces", "", namespace);
    if (found === undefined) throw notFound(NAMESPACES, namespace);
    if (!this.#isTerminating(found)) return;
    const why = `unable to create new content in namespace ${namespace} because it is being terminated`;
    const rejection = deny(request, why);
    rejection.status.details!.causes = [
      {
        reason: "NamespaceTerminating",
        message: `namespace ${namespace} is being terminated`,
        field: "metadata.namespace",
      },
    ];
    throw rejection;
  }
}

function isNamespaces({ group, resource }: AdmissionTarget["resource"]): boolean {
  return group === "" && resource === "namespaces";
}
