/**
 * The selectors of a list or watch, split into a key range (namespace, one name) and a predicate on each
 * object (the remaining label and field selectors).
 */
import { FieldSelector, isInShard, type LabelSelector, type ShardSelector, shardHash } from "@quorate/object";
import type { Kind, ResourceTable } from "@quorate/schema";
import type { CachedObject } from "./cache/cached-object.ts";
import type { IndexTerm } from "./cache/object-index.ts";
import { indexTermsOf } from "./index-term.ts";

/** Whether an object matches the selectors. */
export type Selects = (object: CachedObject) => boolean;

/** A selection of objects. */
export interface Selection {
  /** Keys [start, end) of the cache; `end` undefined: no bound. */
  readonly start: string;
  readonly end: string | undefined;
  /** Set if the selection is within one namespace. */
  readonly namespace?: string;
  /** Set if only one object can match. */
  readonly key?: string;
  /** Undefined: every object of the range is selected. */
  readonly selects: Selects | undefined;
  /**
   * An additional predicate on a custom resource in the requested version: conversion and defaulting add
   * fields that are not stored.
   */
  readonly selectsShown?: Selects;
  /** The requirements of the selectors that an index can serve. */
  readonly terms?: readonly IndexTerm[] | undefined;
  /** Whether the client gave a selector: such lists have no remainingItemCount. */
  readonly hasSelector: boolean;
  /** Objects that can't be read are selected; absent: they fail the page. */
  readonly reportsUnreadable?: boolean | undefined;
}

/** The part of ListOptions and WatchOptions that selects. */
export interface SelectionOptions {
  readonly namespace: string;
  readonly labelSelector?: LabelSelector;
  readonly fieldSelector?: FieldSelector;
  readonly shardSelector?: ShardSelector | undefined;
}

const EVERYTHING: Selection = { start: "", end: undefined, selects: undefined, hasSelector: false };

/** The selection of a list or a watch; `kind` reads the fields. */
export function selectionOf(resource: ResourceTable, kind: Kind, options: SelectionOptions): Selection {
  if (options.shardSelector) {
    const whole = selectionOf(resource, kind, { ...options, shardSelector: undefined });
    return { ...whole, selects: shardPredicate(options.shardSelector, whole.selects), hasSelector: true };
  }
  const { labelSelector, fieldSelector = FieldSelector.everything } = options;
  const hasLabels = labelSelector !== undefined && !labelSelector.isEverything;
  if (fieldSelector.isEverything && !hasLabels && options.namespace === "") return EVERYTHING;
  const namespace = resource.namespaced
    ? options.namespace || (fieldSelector.exactValue("metadata.namespace") ?? "")
    : "";
  const name = fieldSelector.exactValue("metadata.name");
  const selectsShown = shownPredicate(kind, fieldSelector);
  const storedFields = selectsShown ? FieldSelector.everything : fieldSelector;
  const keys = keysOf(resource, namespace, name);
  return {
    ...keys,
    namespace: namespace || undefined,
    selects: predicate(kind, hasLabels ? labelSelector : undefined, storedFields),
    selectsShown,
    terms: keys.key === undefined ? indexTermsOf(kind, labelSelector, fieldSelector) : undefined,
    hasSelector: hasLabels || !fieldSelector.isEverything,
  };
}

/** `Selection.selectsShown`; undefined where the fields can be read from the stored object. */
export function shownPredicate(kind: Kind, fields = FieldSelector.everything): Selects | undefined {
  if (kind.versions === undefined) return undefined;
  const isStored = fields.requirements.every(({ field }) => field.startsWith("metadata."));
  return isStored ? undefined : predicate(kind, undefined, fields);
}

/**
 * The selection without the objects whose cached conversion fails `selectsShown`. No index knows what a
 * webhook returns, so a watch would else pass over an initial event for every object.
 */
export function withoutUnshown(selection: Selection, { versions }: Kind): Selection {
  const { selects, selectsShown } = selection;
  if (selectsShown === undefined || versions === undefined) return selection;
  return {
    ...selection,
    selects: (object) => {
      const shown = object.shownBy(versions);
      return (shown === undefined || selectsShown(shown)) && (selects === undefined || selects(object));
    },
  };
}

function keysOf(
  resource: ResourceTable,
  namespace: string,
  name: string | undefined,
): Pick<Selection, "start" | "end" | "key"> {
  if (name !== undefined && (namespace !== "" || !resource.namespaced)) {
    const key = resource.namespaced ? [namespace, name].join("/") : name;
    return { start: key, end: `${key}\0`, key };
  }
  // "0" follows "/".
  if (namespace !== "") return { start: `${namespace}/`, end: `${namespace}0` };
  return { start: "", end: undefined };
}

function predicate(
  { fieldText }: Kind,
  labels: LabelSelector | undefined,
  fields: FieldSelector,
): Selects | undefined {
  if (fields.isEverything) return labels && labelPredicate(labels);
  return (object) =>
    fields.matches((field) => object.field(field, fieldText)) &&
    (labels === undefined || labels.matches(object.labels ?? {}));
}

/** An object caches its hash as it does a field, for all lists and watches. */
function shardPredicate(shard: ShardSelector, rest: Selects | undefined): Selects {
  const isByUid = shard.key === "object.metadata.uid";
  const hashOf = (object: CachedObject) =>
    object.field(shard.key, () =>
      shardHash(isByUid ? (object.metadataValue("uid") ?? "") : object.namespace),
    );
  return (object) => isInShard(shard, hashOf(object)) && (rest === undefined || rest(object));
}

/** Bound: label sets for which a selection caches its result. */
const MATCHES_CACHED_MAX = 64;

/** Many objects share their labels (`readLabels`): those are matched once. */
function labelPredicate(selector: LabelSelector): Selects {
  const judged = new Map<CachedObject["labels"], boolean>();
  return ({ labels }) => {
    let isSelected = judged.get(labels);
    if (isSelected === undefined) {
      isSelected = selector.matches(labels);
      if (judged.size < MATCHES_CACHED_MAX) judged.set(labels, isSelected);
    }
    return isSelected;
  };
}
