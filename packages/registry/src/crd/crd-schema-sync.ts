/**
 * Keeps this process's schema in sync with the stored CRDs. The change feed calls it synchronously, so a
 * reader that has reached a revision sees the CRDs of that revision. A change of a CRD's status or metadata
 * keeps the identity of its kinds, and so disturbs no request or watch.
 */

import { CompiledCrd, hasCondition } from "@quorate/crd";
import { type KubernetesObject, objectIn, objectJson } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import type { ResourceCache } from "../cache/resource-cache.ts";

interface SyncedCrd {
  /** The part of the CRD that the served kinds depend on. */
  readonly state: string;
  /** As it is stored now: the kinds read their schema from it. */
  object: CachedObject;
}

/** One instance for each schema. */
export class CrdSchemaSync {
  readonly #schema: SchemaRegistry;
  readonly #cache: () => ResourceCache;
  readonly #onChange: () => void;
  readonly #synced = new Map<string, SyncedCrd>();

  /** `cache` holds the CRDs; `onChange` is called when kinds were added, removed or changed. */
  constructor(schema: SchemaRegistry, cache: () => ResourceCache, onChange: () => void) {
    this.#schema = schema;
    this.#cache = cache;
    this.#onChange = onChange;
  }

  /** The CRD of this name, or all of them, may have changed. */
  changed(name?: string): void {
    const { generation } = this.#schema;
    if (name !== undefined) this.#startWatch(name);
    else for (const each of this.#allNames()) this.#startWatch(each);
    if (this.#schema.generation !== generation) this.#onChange();
  }

  #allNames(): Set<string> {
    const names = new Set(this.#synced.keys());
    this.#cache().tree.visit("", undefined, (name) => {
      names.add(name);
      return true;
    });
    return names;
  }

  #startWatch(name: string): void {
    const object = this.#cache().tree.get(name);
    const known = this.#synced.get(name);
    if (object !== undefined && object.revision === known?.object.revision) return;
    const definition = object && readable(object);
    const state = definition && stateOf(definition);
    if (object === undefined || definition === undefined || state === undefined) {
      this.#synced.delete(name);
      this.#schema.setCrdResources(name, []);
      return;
    }
    if (known?.state === state) {
      known.object = object;
      return;
    }
    const followed: SyncedCrd = { state, object };
    this.#synced.set(name, followed);
    const read = () => followed.object.decode();
    this.#schema.setCrdResources(name, new CompiledCrd(this.#schema, definition, read).resources);
  }
}

/** Undefined if the CRD serves no kind. */
function stateOf(definition: KubernetesObject): string | undefined {
  if (!hasCondition(definition, "Established")) return undefined;
  const { uid, generation } = definition.metadata;
  const names = objectIn(definition.status, "acceptedNames");
  return objectJson([uid, generation, names, hasCondition(definition, "Terminating")]);
}

/** An unreadable CRD counts as absent: its kinds would be unusable. */
function readable(object: CachedObject): KubernetesObject | undefined {
  try {
    return object.decode();
  } catch {
    return undefined;
  }
}
