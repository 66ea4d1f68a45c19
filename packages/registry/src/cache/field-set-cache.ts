/**
 * Shares the field sets of managedFields (see `shareFieldSet`) between objects that are stored as JSON. A
 * placeholder that no client can guess replaces a shared set while the JSON is parsed or written.
 *
 *     {..."fieldsV1":{"f:data":{...}}...}  ->  parse {..."fieldsV1":"<mark>"...}  ->  insert the cached set
 */
import {
  type JsonObject,
  type KubernetesObject,
  objectJson,
  parseJson,
  sharedFieldSetText,
  shareFieldSet,
} from "@quorate/object";

/** Quotes within strings are escaped, so this matches only a key whose value is an object. */
const OPENING = ',"fieldsV1":{';
const MARK = crypto.randomUUID();
/** Shorter sets are cheaper to parse than to look up. */
const LENGTH_MIN = 256;
/** Bound: sets of one resource, and the length of one. */
const SETS_MAX = 8;
const LENGTH_MAX = 8_192;
/** Caching a set costs more than parsing it, so only one in this many cache misses does it. */
const LEARNING_EVERY = 16;

interface CachedSet {
  readonly text: string;
  readonly fields: JsonObject;
}

/** The cached field sets of one resource. */
export class FieldSetCache {
  /** The newest first. */
  #sets: readonly CachedSet[] = [];
  #misses = 0;

  /** As `JSON.parse` of a stored object, but sets of fields may be shared, and are frozen then. */
  parse(text: string): KubernetesObject {
    const found: CachedSet[] = [];
    let short = "";
    let from = 0;
    for (
      let at = this.#sets.length === 0 ? -1 : text.indexOf(OPENING);
      at >= 0;
      at = text.indexOf(OPENING, at)
    ) {
      at += OPENING.length - 1;
      const set = this.#sets.find((known) => text.slice(at, at + known.text.length) === known.text);
      if (set === undefined) continue;
      found.push(set);
      short += `${text.slice(from, at)}"${MARK}"`;
      at += set.text.length;
      from = at;
    }
    const object = parseJson(short + text.slice(from)) as KubernetesObject;
    const entries = object.metadata.managedFields ?? [];
    let placed = 0;
    for (const entry of entries)
      if ((entry.fieldsV1 as unknown) === MARK) entry.fieldsV1 = found[placed++]!.fields;
    // A placeholder was elsewhere, for example in an embedded object.
    if (placed < found.length) return parseJson(text) as KubernetesObject;
    if (placed < entries.length && ++this.#misses % LEARNING_EVERY === 0) {
      for (const { fieldsV1 } of entries) this.#learn(objectJson(fieldsV1 ?? {}));
    }
    return object;
  }

  #learn(text: string): void {
    if (text.length < LENGTH_MIN || text.length > LENGTH_MAX) return;
    if (this.#sets.some((known) => known.text === text)) return;
    const fields = parseJson(text) as JsonObject;
    if (!shareFieldSet(fields)) return;
    this.#sets = [{ text, fields }, ...this.#sets.slice(0, SETS_MAX - 1)];
  }
}

/** As `objectJson`. */
export function stringifyObject(object: KubernetesObject): string {
  const { metadata } = object;
  if (!metadata.managedFields?.some(({ fieldsV1 }) => sharedFieldSetText(fieldsV1)))
    return objectJson(object);
  const known: string[] = [];
  const managedFields = metadata.managedFields.map((entry) => {
    const text = sharedFieldSetText(entry.fieldsV1);
    if (text === undefined) return entry;
    known.push(text);
    return { ...entry, fieldsV1: MARK };
  });
  const short = objectJson({ ...object, metadata: { ...metadata, managedFields } });
  let text = "";
  let from = 0;
  for (const set of known) {
    const at = short.indexOf(MARK, from);
    text += short.slice(from, at - 1) + set;
    from = at + MARK.length + 1;
  }
  return text + short.slice(from);
}
