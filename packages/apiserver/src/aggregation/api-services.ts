/**
 * An informer of APIServices: which group versions are served by aggregated API servers, and their order in
 * discovery. Every serving process watches them through its own watch cache.
 */
import { isDeepStrictEqual } from "node:util";
import type { Clock, Log } from "@quorate/base";
import { IndexInformer, type ObjectStores, type StoredObject } from "@quorate/registry";
import { type ApiPriority, priorityOf, type RemoteApi, remoteApiOf } from "./remote-api.ts";

/** The argument is undefined if the APIService was and is local. */
export type ApiServiceChanged = (
  name: string,
  before: RemoteApi | undefined,
  now: RemoteApi | undefined,
) => void;

/** One instance per server; watches until `stop`. */
export class ApiServices {
  readonly #informer: IndexInformer;
  readonly #priorities = new Map<string, ApiPriority>();
  /** By the APIService's name. */
  readonly #remotes = new Map<string, RemoteApi>();
  /** By group, then version: the index for routing requests. */
  readonly #byGroup = new Map<string, Map<string, RemoteApi>>();
  readonly #onChange: ApiServiceChanged[] = [];

  constructor(stores: ObjectStores, clock: Clock, log: Log) {
    const store = stores.store("apiregistration.k8s.io", "apiservices");
    this.#informer = new IndexInformer(
      { store, clock, log },
      { set: (_key, object) => this.#set(object), remove: (key) => this.#remove(key.slice(1)) },
    );
  }

  /** True if there are no aggregated APIs, so that callers can skip all work. */
  get isEmpty(): boolean {
    return this.#remotes.size === 0;
  }

  /** Undefined if the group version is local or not served. */
  find(group: string, version: string): RemoteApi | undefined {
    return this.#byGroup.get(group)?.get(version);
  }

  /** All aggregated APIs. */
  remotes(): readonly RemoteApi[] {
    return [...this.#remotes.values()];
  }

  /** All APIServices by name, local ones included. */
  *availability(): Iterable<readonly [name: string, isAvailable: boolean]> {
    for (const name of this.#priorities.keys()) yield [name, this.#remotes.get(name)?.isAvailable ?? true];
  }

  /** Undefined if the version has no APIService. */
  priorityOf(group: string, version: string): ApiPriority | undefined {
    return this.#priorities.get(`${version}.${group}`);
  }

  /** Called with every APIService that was added, removed, or changed in a field that a `RemoteApi` holds. */
  onChange(changed: ApiServiceChanged): void {
    this.#onChange.push(changed);
  }

  /** Resolves once all stored APIServices are loaded: before that their groups would seem not to exist. */
  ready(): Promise<void> {
    return this.#informer.untilCaughtUp();
  }

  /** Applies the watch cache's pending changes synchronously. */
  pull(): void {
    this.#informer.pull();
  }

  stop(): void {
    this.#informer.stop();
  }

  #set(object: StoredObject): void {
    const service = object.decode();
    this.#priorities.set(object.name, priorityOf(service));
    this.#replace(object.name, remoteApiOf(service));
  }

  #remove(name: string): void {
    this.#priorities.delete(name);
    this.#replace(name, undefined);
  }

  #replace(name: string, now: RemoteApi | undefined): void {
    const before = this.#remotes.get(name);
    if (isDeepStrictEqual(before, now)) return;
    if (before !== undefined) {
      const versions = this.#byGroup.get(before.group)!;
      versions.delete(before.version);
      if (versions.size === 0) this.#byGroup.delete(before.group);
      this.#remotes.delete(name);
    }
    if (now !== undefined) {
      const versions = this.#byGroup.get(now.group) ?? new Map<string, RemoteApi>();
      this.#byGroup.set(now.group, versions.set(now.version, now));
      this.#remotes.set(name, now);
    }
    for (const changed of this.#onChange) changed(name, before, now);
  }
}
