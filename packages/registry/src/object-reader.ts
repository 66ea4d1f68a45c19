/**
 * GET and LIST of one resource from its watch cache, with Kubernetes' resourceVersion semantics. A state that
 * the cache no longer has is read from the store once and cached for the following pages.
 */
import { hasCode } from "@quorate/base";
import {
  badRequest,
  type ContinueToken,
  decodeContinue,
  encodeContinue,
  expired,
  expiredContinue,
  notFound,
  tooLargeResourceVersion,
} from "@quorate/object";
import type { Kind, ResourceTable } from "@quorate/schema";
import type { CachedObject } from "./cache/cached-object.ts";
import type { ObjectTree } from "./cache/object-tree.ts";
import { objectKey } from "./object-key.ts";
import { type ListView, listPrefix, readPage, readShownPage, type ShowObjects } from "./read-page.ts";
import type { ResourceBase } from "./resource-base.ts";
import type { CachedObjects, ListOptions, ListResult, ReadPoint } from "./resource-store.ts";
import { type Selection, selectionOf } from "./selection.ts";

const CONTINUE_TOO_OLD =
  "The provided continue parameter is too old to display a consistent list result. You can start a new " +
  "list without the continue parameter, or use the continue token in this response to retrieve the " +
  "remainder of the results. Continuing with the provided token results in an inconsistent list - objects " +
  "that were created, modified, or deleted between the time the first chunk was returned and now may show " +
  "up in the list.";
const LIST_TOO_OLD = "The resourceVersion for the provided list is too old.";

/** Reads of one resource. */
export class ObjectReader implements CachedObjects {
  readonly #base: ResourceBase;
  readonly #resource: ResourceTable;
  readonly #kind: Kind;
  readonly #show: ShowObjects | undefined;

  /** `show` is given for custom resources. */
  constructor(base: ResourceBase, resource: ResourceTable, kind: Kind, show?: ShowObjects) {
    this.#base = base;
    this.#resource = resource;
    this.#kind = kind;
    this.#show = show;
  }

  get isLoaded(): boolean {
    return this.#base.cache.isLoaded;
  }

  find(namespace: string, name: string): CachedObject | undefined {
    return this.#base.cache.tree.get(objectKey(this.#resource, namespace, name));
  }

  countIn(namespace: string): number {
    return this.#base.countIn(namespace);
  }

  async get(namespace: string, name: string, point: ReadPoint = {}): Promise<CachedObject> {
    const key = objectKey(this.#resource, namespace, name);
    if (point.resourceVersionMatch === "Exact") return this.#getAt(key, name, Number(point.resourceVersion));
    await this.#reach(point.resourceVersion ?? "");
    const object = this.#base.cache.tree.get(key);
    if (!object) throw notFound(this.#resource, name);
    object.requireReadable();
    return object;
  }

  /** The object as it was at a revision. Throws a 410 if that is compacted. */
  async #getAt(key: string, name: string, revision: number): Promise<CachedObject> {
    const base = this.#base;
    if (!base.cache.isLoaded) await base.loaded();
    await base.freshness.latest();
    if (revision > base.feed.revision) throw tooLargeResourceVersion(revision, base.feed.revision);
    const object = await base.readObject(key, revision).catch((error: unknown) => {
      throw hasCode(error, "COMPACTED") ? expired(LIST_TOO_OLD) : error;
    });
    if (!object) throw notFound(this.#resource, name);
    object.requireReadable();
    return object;
  }

  async list(options: ListOptions): Promise<ListResult> {
    const selection = selectionOf(this.#resource, this.#kind, options);
    const view = await this.#view(options, selection);
    options.reached?.();
    const base = this.#base;
    const isLive = view.tree === base.cache.tree;
    const term = isLive ? base.termOf(selection) : undefined;
    const indexing = base.prepareIndex(selection, term);
    if (indexing) await indexing;
    // Safety: the live state may have advanced since the view was created, so its revision is read again too.
    const now = isLive ? { ...base.liveView(selection, term), start: view.start, limit: view.limit } : view;
    return selection.selectsShown ? readShownPage(now, selection, this.#show!) : readPage(now, selection);
  }

  /** Waits until the cache is fresh enough; "0" does not wait. */
  #reach(resourceVersion: string): Promise<unknown> | undefined {
    if (this.isLoaded) return this.#catchUp(resourceVersion);
    return this.#base.loaded().then(() => this.#catchUp(resourceVersion));
  }

  #catchUp(resourceVersion: string): Promise<unknown> | undefined {
    if (resourceVersion === "0") return undefined;
    const { freshness } = this.#base;
    return resourceVersion === "" ? freshness.latest() : freshness.notOlderThan(Number(resourceVersion));
  }

  async #view(options: ListOptions, selection: Selection): Promise<ListView> {
    const { resourceVersion: requested = "", resourceVersionMatch: match = "", limit = 0 } = options;
    if (options.continue) return this.#continuedView(options, selection);
    const isExact = match === "Exact" || (match === "" && limit > 0 && requested !== "" && requested !== "0");
    if (isExact) {
      const revision = Number(requested);
      const tree = await this.#stateAt(revision, () => expired(LIST_TOO_OLD));
      return { tree, revision, start: selection.start, limit };
    }
    await this.#reach(requested);
    const { cache, feed } = this.#base;
    // Compat: at resourceVersion=0 kube-apiserver's cache returns everything and ignores the limit.
    return {
      tree: cache.tree,
      revision: feed.revision,
      start: selection.start,
      limit: requested === "0" ? 0 : limit,
    };
  }

  async #continuedView(options: ListOptions, selection: Selection): Promise<ListView> {
    const { resourceVersion: requested = "", limit = 0 } = options;
    if (requested !== "" && requested !== "0") {
      throw badRequest("specifying resource version is not allowed when using continue");
    }
    const token = decodeContinue(options.continue!);
    // Compat: in the tokens of kube-apiserver's watch cache, the key begins with a slash.
    const start = listPrefix(selection) + token.start.replace(/^\//, "");
    if (token.revision < 0) {
      await this.#reach("");
      return { tree: this.#base.cache.tree, revision: this.#base.feed.revision, start, limit };
    }
    const tree = await this.#stateAt(token.revision, () => continueExpired(token));
    return { tree, revision: token.revision, start, limit };
  }

  /**
   * The state at a revision, from the cache or else the store; `tooOld` says what is thrown where neither has
   * it.
   */
  async #stateAt(revision: number, tooOld: () => Error): Promise<ObjectTree> {
    const base = this.#base;
    if (!base.cache.isLoaded) await base.loaded();
    if (revision > base.feed.revision) {
      await base.freshness.latest();
      if (revision > base.feed.revision) throw tooLargeResourceVersion(revision, base.feed.revision);
    }
    const cached = base.cache.stateAt(revision, base.feed.revision, base.clock.now());
    if (cached) {
      if (revision === base.feed.revision || (await base.history.holds(revision))) return cached;
      throw tooOld();
    }
    try {
      return await base.readState(revision);
    } catch (error) {
      throw hasCode(error, "COMPACTED") ? tooOld() : error;
    }
  }
}

function continueExpired(token: ContinueToken): Error {
  return expiredContinue(CONTINUE_TOO_OLD, encodeContinue({ revision: -1, start: token.start }));
}
