/** Chooses the one requirement of a list's or watch's selectors by which its objects are indexed. */
import type { FieldSelector, LabelSelector } from "@quorate/object";
import { ownField } from "@quorate/object";
import type { Kind } from "@quorate/schema";
import type { CachedObject } from "./cache/cached-object.ts";
import { ABSENT, type IndexTerm, type IndexValue, UNKNOWN } from "./cache/object-index.ts";
import type { ObjectTree } from "./cache/object-tree.ts";

/** Fields such as `spec.nodeName` and `involvedObject.uid`, which few objects have in common. */
const SELECTIVE_FIELD = /(name|uid)$/i;
/** Bound: terms of fields, and of labels, that are compared; a selector can have thousands. */
const TERMS_MAX = 8;
/** Bound: objects on which they are compared. */
const SAMPLE_OBJECTS = 16;

/** The terms that an index can serve, the likely narrowest first. */
export function indexTermsOf(
  kind: Kind,
  labels: LabelSelector | undefined,
  fields: FieldSelector,
): IndexTerm[] {
  const byField = fields.requirements
    .filter(
      ({ field, operator, value }) =>
        // A custom resource's field may be pruned when it is read, and is empty then, whatever is stored.
        operator === "=" && field !== "metadata.namespace" && (value !== "" || kind.versions === undefined),
    )
    .slice(0, TERMS_MAX);
  const byLabel = (labels?.requirements ?? [])
    .filter(({ operator }) => ["=", "==", "in"].includes(operator))
    .slice(0, TERMS_MAX);
  const fieldTerms = (isSelective: boolean): IndexTerm[] =>
    byField
      .filter(({ field }) => SELECTIVE_FIELD.test(field) === isSelective)
      .map(({ field, value }) => ({ ...fieldReader(kind, field), isLabel: false, values: [value] }));
  const labelTerms = byLabel.map(({ key, values }): IndexTerm => {
    const read = readable((object) => ownField(object.labels ?? {}, key) ?? ABSENT);
    return { id: `label ${key}`, isLabel: true, values, read };
  });
  labelTerms.sort((a, b) => a.values.length - b.values.length);
  const keyTerms = (labels?.requirements ?? [])
    .filter(({ operator }) => operator === "exists")
    .slice(0, TERMS_MAX)
    .map(({ key }) => keyTerm(key));
  return [...fieldTerms(true), ...labelTerms, ...fieldTerms(false), ...keyTerms];
}

/** All objects that have the label are under one value. */
function keyTerm(key: string): IndexTerm {
  const read = readable((object) => (ownField(object.labels ?? {}, key) === undefined ? ABSENT : ""));
  return { id: `has ${key}`, isLabel: true, values: [""], read };
}

/**
 * The term that the fewest objects of a sample of [start, end) meet. Names don't tell: a selector's labels
 * are sorted, and `app.kubernetes.io/component` precedes `app.kubernetes.io/instance`.
 */
export function narrowestTerm(
  terms: readonly IndexTerm[],
  tree: ObjectTree,
  { start, end }: { readonly start: string; readonly end: string | undefined },
): IndexTerm | undefined {
  if (terms.length < 2) return terms[0];
  const sample = tree.sample(start, end, SAMPLE_OBJECTS);
  let narrowest: IndexTerm | undefined;
  let fewest = Infinity;
  for (const term of terms) {
    const met = sample
      .map(term.read)
      .filter((value) => value === UNKNOWN || (value !== ABSENT && term.values.includes(value))).length;
    // One object may be chance, and another term would need an index of its own.
    if (met <= 1) return term;
    if (met < fewest) [narrowest, fewest] = [term, met];
  }
  return narrowest;
}

function fieldReader(kind: Kind, field: string): Pick<IndexTerm, "id" | "read"> {
  const { fieldText, versions } = kind;
  if (versions === undefined || field === "metadata.name") {
    return { id: field, read: readable((object) => object.field(field, fieldText)) };
  }
  const { apiVersion, storedAs } = versions;
  // A webhook may change anything. Without one, the other versions have a field at the same path, if at all.
  const hasWebhook = versions.webhook !== undefined;
  // Safety: only versions whose change of defaults ends the watch (`ObjectWatcher.checkCrd`).
  const undefaulted = [...new Set(hasWebhook ? [apiVersion] : [apiVersion, storedAs])].filter(
    (one) => versions.find(one)?.mayDefault(field) === false,
  );
  const read = (object: CachedObject): IndexValue => {
    const stored = object.field("apiVersion", fieldText);
    if (hasWebhook && stored !== apiVersion) return UNKNOWN;
    return (
      fieldText((path) => object.valueAt(path), field) || (undefaulted.includes(stored) ? ABSENT : UNKNOWN)
    );
  };
  // An index outlives a change of the CRD, so its id names all that `read` assumes.
  return { id: `${hasWebhook ? apiVersion : "*"} ${field} ${undefaulted}`, read: readable(read) };
}

/** Safety: the change feed calls it, and must not throw. A request's own selector meets the error again. */
function readable(read: IndexTerm["read"]): IndexTerm["read"] {
  return (object) => {
    try {
      object.requireReadable();
      return read(object);
    } catch {
      return UNKNOWN;
    }
  };
}
