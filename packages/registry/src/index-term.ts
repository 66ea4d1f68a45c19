/** Chooses the one equality of a list's or watch's selectors by which its objects are indexed. */
import type { FieldSelector, LabelSelector } from "@quorate/object";
import { ownField } from "@quorate/object";
import type { Kind } from "@quorate/schema";
import type { CachedObject } from "./cache/cached-object.ts";
import { ABSENT, type IndexTerm, type IndexValue, UNKNOWN } from "./cache/object-index.ts";

/** Fields such as `spec.nodeName` and `involvedObject.uid`, which few objects have in common. */
const SELECTIVE_FIELD = /(name|uid)$/i;

/** Undefined if the selectors have no equality that an index can serve. */
export function indexTermOf(
  kind: Kind,
  labels: LabelSelector | undefined,
  fields: FieldSelector,
): IndexTerm | undefined {
  const equalities = fields.requirements.filter(
    ({ field, operator, value }) =>
      // A custom resource's field may be pruned when it is read, and is empty then, whatever is stored.
      operator === "=" && field !== "metadata.namespace" && (value !== "" || kind.versions === undefined),
  );
  const selective = equalities.find(({ field }) => SELECTIVE_FIELD.test(field));
  const label = labels?.requirements.find(
    ({ operator, values }) => ["=", "==", "in"].includes(operator) && values.length === 1,
  );
  if (label && !selective) {
    const read = readable((object) => ownField(object.labels ?? {}, label.key) ?? ABSENT);
    return { id: `label ${label.key}`, isLabel: true, value: label.values[0]!, read };
  }
  const chosen = selective ?? equalities[0];
  return chosen && { ...fieldReader(kind, chosen.field), isLabel: false, value: chosen.value };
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
