/** Which resource a key of the store belongs to: `/registry/secrets/dev/token` is of `secrets`. */
import type { SchemaRegistry } from "@quorate/schema";
import { type GroupResource, groupResourceText } from "./group-resource.ts";
import { beginsWith } from "./transformer.ts";

/** One object for each resource. */
export interface KeyResource extends GroupResource {
  /** `secrets`, `deployments.apps`. */
  readonly name: string;
}

const TABLE_ROOT = "/registry/";

/** Knows all resources that are built in, and custom ones by the form of their keys. */
export class KeyResources {
  readonly #root: Buffer;
  readonly #known = new Map<string, KeyResource>();
  #last: { readonly prefix: Buffer; readonly resource: KeyResource } | undefined;

  /** `root`: what all keys begin with, a slash at its end. */
  constructor(schema: SchemaRegistry, root: string) {
    this.#root = Buffer.from(root);
    for (const { group, resource, keyPrefix, customKind } of schema.knownResources()) {
      const prefix = keyPrefix.slice(TABLE_ROOT.length);
      // Events of both API groups share their storage, and count as core Events.
      if (customKind !== undefined || (this.#known.has(prefix) && group !== "")) continue;
      this.#known.set(prefix, resourceOf(group, resource));
    }
  }

  /** undefined for keys that are no object's. */
  find(key: Uint8Array): KeyResource | undefined {
    const last = this.#last;
    // Keys mostly come in runs of one resource.
    if (last !== undefined && beginsWith(key, last.prefix)) return last.resource;
    if (!beginsWith(key, this.#root)) return undefined;
    const text = Buffer.from(key.buffer, key.byteOffset, key.length).toString("utf8", this.#root.length);
    const first = text.indexOf("/") + 1;
    const second = text.indexOf("/", first) + 1;
    const resource =
      this.#known.get(text.slice(0, first)) ??
      this.#known.get(text.slice(0, second)) ??
      this.#customAt(text, first, second);
    if (resource === undefined) return undefined;
    const length = this.#known.get(text.slice(0, first)) === resource ? first : second;
    this.#last = { prefix: Buffer.concat([this.#root, Buffer.from(text.slice(0, length))]), resource };
    return resource;
  }

  /** `<group>/<resource>/...`: groups of custom resources have a dot. */
  #customAt(text: string, first: number, second: number): KeyResource | undefined {
    const group = text.slice(0, first - 1);
    if (second === 0 || !group.includes(".")) return undefined;
    const resource = resourceOf(group, text.slice(first, second - 1));
    this.#known.set(text.slice(0, second), resource);
    return resource;
  }
}

function resourceOf(group: string, resource: string): KeyResource {
  return { group, resource, name: groupResourceText({ group, resource }) };
}
