/**
 * Pagination: reads one page of a list. It may have to visit every object of a large resource: that runs in
 * slices, on a snapshot, so that it does not block the event loop.
 */
import { encodeContinue } from "@quorate/object";
import type { CachedObject } from "./cache/cached-object.ts";
import type { ObjectTree } from "./cache/object-tree.ts";
import type { ListResult } from "./resource-store.ts";
import type { Selection } from "./selection.ts";
import { afterTimeSlice } from "./time-slice.ts";

/** Bound: objects that are visited between two looks at the time slice. */
const SLICE_OBJECTS = 1_024;
/**
 * Bound: objects that are converted, perhaps by a webhook, before it is known whether the page needs them.
 */
const SHOWN_OBJECTS = 500;

/** A state to list, and which part of it. */
export interface ListView {
  readonly tree: ObjectTree;
  /** The objects of `tree` that an index leaves to the selector; absent: all. */
  readonly candidates?: ObjectTree | undefined;
  readonly revision: number;
  /** Where the page begins. */
  readonly start: string;
  /** 0: no limit. */
  readonly limit: number;
}

/** A list result with the cached objects. */
export interface CachedPage extends ListResult {
  readonly items: readonly CachedObject[];
}

/** The common prefix of a list's keys, which continue tokens leave out. */
export function listPrefix(selection: Selection): string {
  return selection.namespace === undefined ? "" : `${selection.namespace}/`;
}

/** Throws a 500 where an object can't be read. */
export async function readPage(view: ListView, selection: Selection): Promise<CachedPage> {
  const page = new Page(selection, view.limit);
  if (page.read(view.candidates ?? view.tree, view.start, SLICE_OBJECTS))
    return page.result(view.tree, view.revision);
  // Safety: the state may be the live one, which changes between the slices.
  const { tree, candidates = tree } = snapshotOf(view);
  do await afterTimeSlice();
  while (!page.read(candidates, `${page.position}\0`, SLICE_OBJECTS));
  return page.result(tree, view.revision);
}

/** Converts objects to a version of a custom resource, keeping their order. */
export type ShowObjects = (objects: readonly CachedObject[]) => Promise<readonly CachedObject[]>;

/** As `readPage`, of a selection with `selectsShown`. Rejects as `show` does. */
export async function readShownPage(
  view: ListView,
  selection: Selection,
  show: ShowObjects,
): Promise<CachedPage> {
  const state = snapshotOf(view);
  const page = new Page(selection, view.limit);
  for (let { start } = view; ; await afterTimeSlice()) {
    const slice = await readPage({ ...state, start, limit: SHOWN_OBJECTS }, selection);
    const shown = await show(slice.items);
    const isFull = slice.items.some((object, at) => selection.selectsShown!(shown[at]!) && page.add(object));
    if (isFull || slice.continue === undefined) return page.result(state.tree, view.revision);
    start = `${slice.items.at(-1)!.key}\0`;
  }
}

function snapshotOf(view: ListView): ListView {
  return { ...view, tree: view.tree.snapshot(), candidates: view.candidates?.snapshot() };
}

class Page {
  readonly #selection: Selection;
  readonly #limit: number;
  readonly #items: CachedObject[] = [];
  /** The last key that was scanned. */
  position = "";
  #isFull = false;

  constructor(selection: Selection, limit: number) {
    this.#selection = selection;
    this.#limit = limit;
  }

  /** Scans `max` objects from a key on; true where the page is complete. */
  read(tree: ObjectTree, start: string, max: number): boolean {
    const { end, selects, reportsUnreadable } = this.#selection;
    const items = this.#items;
    let left = max;
    tree.visit(start, end, (key, object) => {
      this.position = key;
      if (!reportsUnreadable) object.requireReadable();
      if (!selects || object.findReadError() || selects(object)) items.push(object);
      this.#isFull = this.#limit > 0 && items.length === this.#limit;
      return !this.#isFull && --left > 0;
    });
    return this.#isFull || left > 0;
  }

  /** Adds the next selected object; true where the page is full. */
  add(object: CachedObject): boolean {
    this.position = object.key;
    this.#isFull = this.#items.push(object) === this.#limit;
    return this.#isFull;
  }

  result(tree: ObjectTree, revision: number): CachedPage {
    const items = this.#items;
    if (!this.#isFull) return { items, revision };
    const { end, hasSelector } = this.#selection;
    const next = `${this.position}\0`;
    const remaining = tree.count(next, end);
    if (remaining === 0) return { items, revision };
    const start = next.slice(listPrefix(this.#selection).length);
    return {
      items,
      revision,
      continue: encodeContinue({ revision, start }),
      ...(hasSelector ? {} : { remainingItemCount: remaining }),
    };
  }
}
