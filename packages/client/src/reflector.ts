/** List and watch, like client-go's reflector: all objects, then every change; relists on failure. */
import type { IncomingMessage } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { type Log, messageOf } from "@quorate/base";
import { type KubernetesObject, parseJson } from "@quorate/object";
import type { ApiClient } from "./api-client.ts";
import { type ListPage, readPages } from "./pages.ts";

const PAUSE_MS = 500;
/** A watch that is silent for this long is restarted: bookmarks arrive every minute. */
const SILENCE_MS = 180_000;

/** Called in order; they must not throw. */
export interface ReflectorHandlers {
  readonly seen: (object: KubernetesObject) => void;
  readonly gone: (uid: string) => void;
  /** After the objects of each list. */
  readonly listed?: () => void;
}

/** What is watched. */
export interface ReflectorOptions {
  readonly api: ApiClient;
  /** Path and query of the list. */
  readonly path: string;
  readonly log: Log;
}

/** Watches from construction until `stop`. */
export class Reflector {
  readonly #options: ReflectorOptions;
  readonly #handlers: ReflectorHandlers;
  readonly #uids = new Set<string>();
  #response: IncomingMessage | undefined;
  #isStopped = false;

  constructor(options: ReflectorOptions, handlers: ReflectorHandlers) {
    this.#options = options;
    this.#handlers = handlers;
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.#response?.destroy();
  }

  async #run(): Promise<void> {
    const { path, log } = this.#options;
    while (!this.#isStopped) {
      try {
        await this.#watch(await this.#list());
      } catch (error) {
        if (this.#isStopped) return;
        log("debug", "list and watch failed; relisting", { path, why: messageOf(error) });
        await delay(PAUSE_MS, undefined, { ref: false });
      }
    }
  }

  async #list(): Promise<string> {
    const { api } = this.#options;
    // Handlers see nothing of a list that fails half way.
    const pages: ListPage[] = [];
    for await (const page of readPages((query) => api.call("GET", this.#pathWith(query)))) pages.push(page);
    const there = new Set<string>();
    for (const object of pages.flatMap(({ objects }) => objects)) {
      there.add(object.metadata.uid!);
      this.#seen(object);
    }
    for (const uid of [...this.#uids]) if (!there.has(uid)) this.#gone(uid);
    this.#handlers.listed?.();
    return pages[0]!.resourceVersion;
  }

  /** Resolves when the server ends the watch normally. */
  async #watch(resourceVersion: string): Promise<void> {
    const query = { watch: "1", allowWatchBookmarks: "true", resourceVersion };
    const response = await this.#options.api.open("GET", this.#pathWith(query));
    this.#response = response;
    if (this.#isStopped) response.destroy();
    response.setTimeout(SILENCE_MS);
    for await (const line of linesOf(response)) {
      if (!this.#dispatch(parseJson(line) as { type: string; object: KubernetesObject })) return;
    }
  }

  #pathWith(query: Record<string, string>): string {
    const { path } = this.#options;
    return `${path}${path.includes("?") ? "&" : "?"}${new URLSearchParams(query)}`;
  }

  /** False if a relist is needed. */
  #dispatch({ type, object }: { readonly type: string; readonly object: KubernetesObject }): boolean {
    if (type === "ERROR") return false;
    if (type === "DELETED") this.#gone(object.metadata.uid!);
    else if (type !== "BOOKMARK") this.#seen(object);
    return true;
  }

  #seen(object: KubernetesObject): void {
    this.#uids.add(object.metadata.uid!);
    this.#handlers.seen(object);
  }

  #gone(uid: string): void {
    this.#uids.delete(uid);
    this.#handlers.gone(uid);
  }
}

/** The lines of a watch response, one event each. */
export async function* linesOf(response: IncomingMessage): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of response.setEncoding("utf8")) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop()!;
    yield* lines;
  }
}
