/**
 * An informer for callers that keep their own index of a resource: every object is set or removed by key, and
 * deletions missed while the watch was down are replayed. During a relist the old index stays valid.
 */
import { messageOf } from "@quorate/base";
import { type InformerOptions, ObjectInformer, type UnreadableObject } from "./object-informer.ts";
import type { StoredObject } from "./stored-object.ts";

/** Keys are `namespace/name`; the namespace is empty for cluster-scoped objects. */
export interface IndexHandlers {
  /** Put before each key: an index of several resources then shares its keys with the informers. */
  readonly keyPrefix?: string;
  readonly set: (key: string, object: StoredObject, previous?: StoredObject) => void;
  readonly remove: (key: string) => void;
}

/** Watches from its construction until `stop`. */
export class IndexInformer {
  readonly #follower: ObjectInformer;
  readonly #handlers: IndexHandlers;
  readonly #log: InformerOptions["log"];
  /** The relist round in which each object was last delivered. */
  readonly #deliveredIn = new Map<string, number>();
  #round = 0;

  constructor(options: InformerOptions, handlers: IndexHandlers) {
    this.#handlers = handlers;
    this.#log = options.log;
    this.#follower = new ObjectInformer(options, {
      seen: (object, previous) => {
        const key = this.#keyOf(object);
        this.#deliveredIn.set(key, this.#round);
        handlers.set(key, object, previous);
      },
      gone: (object) => this.#forget(this.#keyOf(object)),
      unreadable: (object) => {
        // Its last readable state stays in the index.
        const key = this.#keyOf(object);
        if (this.#deliveredIn.has(key)) this.#deliveredIn.set(key, this.#round);
      },
      goneUnreadable: (object) => this.#forget(this.#keyOf(object)),
      restarted: () => this.#beginRound(),
    });
    this.#follower.start();
  }

  /** Resolves once everything in the cache has been delivered. */
  untilCaughtUp(): Promise<void> {
    return this.#follower.untilCaughtUp();
  }

  /** Delivers the cache's pending changes synchronously. */
  pull(): void {
    this.#follower.pull();
  }

  /** See ObjectInformer. */
  whyIncomplete(matters: (object: UnreadableObject) => boolean): string | undefined {
    return this.#follower.whyIncomplete(matters);
  }

  stop(): void {
    this.#follower.stop();
  }

  #beginRound(): void {
    const begun = ++this.#round;
    void this.#follower.untilCaughtUp().then(() => {
      if (begun !== this.#round) return;
      for (const [key, told] of this.#deliveredIn) {
        try {
          if (told < begun) this.#forget(key);
        } catch (error) {
          this.#log("error", "an informer failed on a deletion", { key, why: messageOf(error) });
        }
      }
    });
  }

  #forget(key: string): void {
    this.#deliveredIn.delete(key);
    this.#handlers.remove(key);
  }

  /** Joined: V8 keeps a concatenation as a tree of strings, which every full garbage collection walks. */
  #keyOf({ namespace, name }: UnreadableObject): string {
    return [this.#handlers.keyPrefix ?? "", namespace, "/", name].join("");
  }
}
