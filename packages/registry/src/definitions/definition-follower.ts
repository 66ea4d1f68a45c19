/**
 * Keeps the schema of this process in step with the stored definitions of custom resources. It is called from
 * within the change feed, so that whoever has read up to a revision finds what the definitions say at it. A
 * change of a definition's status or metadata disturbs nobody: its kinds stay the objects that they are.
 */

import { CustomDefinition, hasCondition } from "@quorate/crd";
import { type KubernetesObject, objectIn } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import type { ResourceCache } from "../cache/resource-cache.ts";

interface Followed {
  /** What the served kinds hang on. */
  readonly state: string;
  /** As it is stored now: the kinds read their schema from it. */
  object: CachedObject;
}

/** One for a schema. */
export class DefinitionFollower {
  readonly #schema: SchemaRegistry;
  readonly #cache: () => ResourceCache;
  readonly #onChange: () => void;
  readonly #followed = new Map<string, Followed>();

  /** `cache` holds the definitions; `onChange` is called when kinds have come, gone or changed. */
  constructor(schema: SchemaRegistry, cache: () => ResourceCache, onChange: () => void) {
    this.#schema = schema;
    this.#cache = cache;
    this.#onChange = onChange;
  }

  /** The definition of this name, or all of them, may have changed. */
  changed(name?: string): void {
    const { generation } = this.#schema;
    if (name !== undefined) this.#follow(name);
    else for (const each of this.#allNames()) this.#follow(each);
    if (this.#schema.generation !== generation) this.#onChange();
  }

  #allNames(): Set<string> {
    const names = new Set(this.#followed.keys());
    this.#cache().tree.visit("", undefined, (name) => {
      names.add(name);
      return true;
    });
    return names;
  }

  #follow(name: string): void {
    const object = this.#cache().tree.get(name);
    const known = this.#followed.get(name);
    if (object !== undefined && object.revision === known?.object.revision) return;
    const definition = object && readable(object);
    const state = definition && stateOf(definition);
    if (object === undefined || definition === undefined || state === undefined) {
      this.#followed.delete(name);
      this.#schema.setDefinedResources(name, []);
      return;
    }
    if (known?.state === state) {
      known.object = object;
      return;
    }
    const followed: Followed = { state, object };
    this.#followed.set(name, followed);
    const read = () => followed.object.decode();
    this.#schema.setDefinedResources(name, new CustomDefinition(this.#schema, definition, read).resources);
  }
}

/** Undefined where the definition is served no kind for. */
function stateOf(definition: KubernetesObject): string | undefined {
  if (!hasCondition(definition, "Established")) return undefined;
  const { uid, generation } = definition.metadata;
  const names = objectIn(definition.status, "acceptedNames");
  return JSON.stringify([uid, generation, names, hasCondition(definition, "Terminating")]);
}

/** A definition that can't be read is as good as none: nobody could use its kinds. */
function readable(object: CachedObject): KubernetesObject | undefined {
  try {
    return object.decode();
  } catch {
    return undefined;
  }
}
