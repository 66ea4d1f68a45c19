/**
 * How many objects of a resource use each object of another, kept from their changes. Bound: to ask costs the
 * same however many users there are.
 */
import { addCount } from "@quorate/base";
import {
  ObjectInformer,
  type ResourceStore,
  type StoredObject,
  type UnreadableObject,
} from "@quorate/registry";
import type { ControllerContext } from "../controller.ts";
import type { NamespaceQueue } from "./namespace-queue.ts";

/** Names a use of an object. With `controllerUid` it counts only if that is the object's controller. */
export function useOf(namespace: string, name: string, controllerUid = ""): string {
  // Joined: V8 keeps a concatenation as a tree of strings.
  return [namespace, name, controllerUid].join("/");
}

/** A core resource whose objects use others. */
export interface Users {
  readonly resource: string;
  /** Each is a `useOf`. */
  readonly usesOf: (user: StoredObject) => readonly string[];
}

/** The objects that are queued again when `isUsed` may have another result for them. */
export interface Subscribers {
  /** Each is `namespace/name`. */
  readonly keys: ReadonlySet<string>;
  readonly queue: NamespaceQueue;
}

/** Watches from the first `isUsed` until `stop`: a cluster that never asks is spared a watcher. */
export class UseCounts {
  readonly #context: ControllerContext;
  readonly #store: ResourceStore;
  readonly #subscribers: Subscribers;
  readonly #informer: ObjectInformer;
  /** By `namespace/name` of the users that have any. */
  readonly #uses = new Map<string, readonly string[]>();
  readonly #counts = new Map<string, number>();
  #isStopped = false;

  constructor(context: ControllerContext, { resource, usesOf }: Users, subscribers: Subscribers) {
    const { stores, clock, log } = context;
    this.#context = context;
    this.#store = stores.store("", resource);
    this.#subscribers = subscribers;
    const remove = (user: UnreadableObject) => this.#set(user, []);
    this.#informer = new ObjectInformer(
      { store: this.#store, clock, log, skipsUnreadable: true },
      {
        seen: (user) => this.#set(user, usesOf(user)),
        gone: remove,
        goneUnreadable: remove,
        restarted: (isRelist) => {
          this.#uses.clear();
          this.#counts.clear();
          // Any object may have lost its last user.
          if (isRelist) for (const key of subscribers.keys) this.#requeue(key);
        },
      },
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#informer.stop();
  }

  /** As of now. Rejects if a user that can't be read may use it, or after `stop`. */
  async isUsed(object: StoredObject): Promise<boolean> {
    await this.#context.stores.latest(this.#store.resource);
    return this.isUsedInCache(object);
  }

  /** As `isUsed`, by this member's watch cache. */
  async isUsedInCache(object: StoredObject): Promise<boolean> {
    // Safety: a relist may begin before a wait's continuation runs, and empties the counts.
    while (!this.#informer.isCaughtUp()) {
      if (this.#isStopped) throw new Error("the controller has stopped");
      this.#informer.start();
      await this.#informer.untilCaughtUp();
    }
    const { namespace, name } = object;
    if (this.#counts.has(useOf(namespace, name))) return true;
    const owner = object.metadataValue("ownerReferences")?.find(({ controller }) => controller === true);
    if (owner && this.#counts.has(useOf(namespace, name, owner.uid))) return true;
    const why = this.#informer.whyIncomplete((user) => namespace === "" || user.namespace === namespace);
    if (why) throw new Error(why);
    return false;
  }

  #set({ namespace, name }: UnreadableObject, uses: readonly string[]): void {
    const key = [namespace, name].join("/");
    const before = this.#uses.get(key) ?? [];
    if (before.length === uses.length && before.every((use, at) => use === uses[at])) return;
    if (uses.length > 0) this.#uses.set(key, uses);
    else this.#uses.delete(key);
    for (const use of uses) this.#count(use, 1);
    for (const use of before) this.#count(use, -1);
  }

  #count(use: string, by: number): void {
    const wasUsed = this.#counts.has(use);
    addCount(this.#counts, use, by);
    if (!wasUsed || !this.#counts.has(use)) this.#requeue(use);
  }

  #requeue(useOrKey: string): void {
    const { keys, queue } = this.#subscribers;
    const [namespace = "", name = ""] = useOrKey.split("/");
    if (keys.has(`${namespace}/${name}`)) queue.add(namespace, name);
  }
}
