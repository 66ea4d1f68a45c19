/** A work queue of objects in which a namespace whose writes fail or hang holds up no other. */
import { messageOf } from "@quorate/base";
import { WorkQueue, type WorkQueueOptions } from "@quorate/client/work-queue";
import { afterTimeSlice } from "@quorate/registry";

/** Namespaces at a time. */
const CONCURRENCY = 5;
/** Bound: objects at a time in one namespace. */
const OBJECTS_AT_ONCE = 8;

/** `failed` is called once for a namespace, with the first failure of its objects. */
export interface NamespaceQueueOptions extends Pick<WorkQueueOptions, "clock" | "metrics" | "failed"> {
  readonly run: (namespace: string, name: string) => Promise<void>;
}

/** Never runs an object twice concurrently, and retries those that fail. */
export class NamespaceQueue {
  readonly #run: NamespaceQueueOptions["run"];
  readonly #queue: WorkQueue;
  /** Names by namespace. */
  readonly #due = new Map<string, Set<string>>();
  #isStopped = false;

  constructor({ run, ...options }: NamespaceQueueOptions) {
    this.#run = run;
    this.#queue = new WorkQueue({ ...options, concurrency: CONCURRENCY, run: (key) => this.#sync(key) });
  }

  add(namespace: string, name: string): void {
    this.#markDue(namespace, name);
    this.#queue.add(namespace);
  }

  /** Resolves once the work in flight has ended. */
  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#queue.stop();
  }

  #markDue(namespace: string, name: string): void {
    this.#due.set(namespace, (this.#due.get(namespace) ?? new Set<string>()).add(name));
  }

  /** Rejects after all objects have had their turn if one has failed; those that did stay due. */
  async #sync(namespace: string): Promise<undefined> {
    const names = [...(this.#due.get(namespace) ?? [])];
    this.#due.delete(namespace);
    let failure: string | undefined;
    const attempt = (name: string) =>
      this.#run(namespace, name).catch((error: unknown) => {
        failure ??= `${name}: ${messageOf(error)}`;
        this.#markDue(namespace, name);
      });
    for (let at = 0; at < names.length && !this.#isStopped; at += OBJECTS_AT_ONCE) {
      await afterTimeSlice();
      await Promise.all(names.slice(at, at + OBJECTS_AT_ONCE).map(attempt));
    }
    if (failure) throw new Error(failure);
    return undefined;
  }
}
