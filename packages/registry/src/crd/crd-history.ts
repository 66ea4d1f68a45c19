/**
 * A change of a CRD can change how its objects are shown, without an event. A client whose copies are from
 * before such a change has to relist, whether its watch was open at the time or resumes later.
 */
import { hasCode } from "@quorate/base";
import { CompiledCrd } from "@quorate/crd";
import { expired, type StatusError } from "@quorate/object";
import type { KindVersions, ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import type { ResourceBase } from "../resource-base.ts";

/** The 410 for a watch whose objects may be shown differently now; undefined if they are not. */
export function changeOf(before: KindVersions, now: KindVersions | undefined): StatusError | undefined {
  if (now?.readDefaults() !== before.readDefaults()) return expired("the defaults of the CRD have changed");
  if (now.prunesMoreThan(before)) return expired("the schema of the CRD prunes fields that it kept before");
  if ((before.webhook === undefined) === (now.webhook === undefined)) return undefined;
  return expired("the conversion strategy of the CRD has changed");
}

/**
 * Compares one version of a custom resource with its earlier states. Those that the watch cache lacks are
 * read from the store, so a server that started after a change responds as the others do.
 */
export class CrdHistory {
  readonly #crds: ResourceBase;
  readonly #resource: ResourceTable;
  readonly #schema: SchemaRegistry;
  /** The last comparison, by the revision of the earlier CRD: watches resume in crowds. */
  #compared: { readonly revision: number; readonly error: StatusError | undefined } | undefined;

  /** `crds` holds the CRDs. */
  constructor(crds: ResourceBase, resource: ResourceTable, schema: SchemaRegistry) {
    this.#crds = crds;
    this.#resource = resource;
    this.#schema = schema;
  }

  /** Throws a 410 if objects were shown differently at `revision`, or if that can no longer be told. */
  async requireUnchangedSince(revision: number): Promise<void> {
    const name = `${this.#resource.resource}.${this.#resource.group}`;
    if ((this.#crds.cache.tree.get(name)?.revision ?? 0) <= revision) return;
    const earlier = await this.#crdAt(name, revision);
    if (earlier === undefined) return;
    if (this.#compared?.revision !== earlier.revision) {
      this.#compared = { revision: earlier.revision, error: this.#changeSince(earlier) };
    }
    if (this.#compared.error) throw this.#compared.error;
  }

  async #crdAt(name: string, revision: number): Promise<CachedObject | undefined> {
    const { ring } = this.#crds.cache;
    // Compat: the watch cache outlasts a compaction, and kube-apiserver resumes from it.
    if (revision >= ring.completeSince) {
      const scope = { key: name };
      const next = (sequence: number) => ring.skipFor(scope, sequence, ring.end);
      for (let at = next(ring.after(revision)); at < ring.end; at = next(at + 1)) {
        if (ring.at(at).key === name) return ring.at(at).previous;
      }
    }
    return this.#crds.readObject(name, revision).catch((error: unknown) => {
      if (!hasCode(error, "COMPACTED")) throw error;
      throw expired(`too old resource version: ${revision} (${error.details.compactRevision})`);
    });
  }

  #changeSince(earlier: CachedObject): StatusError | undefined {
    if (earlier.findReadError()) return expired("the CRD of that resource version can't be read");
    const { version, customKind } = this.#resource;
    const definition = earlier.decode();
    const before = new CompiledCrd(this.#schema, definition, () => definition).findKind(version);
    // No client has copies in a version that did not exist.
    return before && changeOf(before, customKind!.versions);
  }
}
