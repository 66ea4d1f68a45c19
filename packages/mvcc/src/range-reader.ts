/**
 * Ranges at a revision: walks the key index, filters, sorts, and reads only the values that the answer holds.
 */
import { compareBytes } from "@quorate/base";
import { textRange } from "./byte-text.ts";
import type { KeyValue, RangeRequest, RangeResponse, ResponseHeader, SortTarget } from "./kv.ts";
import { kvError } from "./kv-error.ts";
import type { SpanTaker } from "./record-cache.ts";
import { showKeyValue } from "./revision-records.ts";
import type { Store } from "./store.ts";

/**
 * Throws COMPACTED or FUTURE_REVISION for a revision that can't be read, INVALID_SORT_OPTION for an unknown
 * order.
 */
export function checkRangeRevision(store: Store, request: RangeRequest): void {
  const revision = request.revision ?? 0;
  if (revision > store.revision) throw kvError("FUTURE_REVISION");
  if (revision > 0 && revision < store.compactRevision) {
    throw kvError("COMPACTED", { details: { compactRevision: store.compactRevision } });
  }
  // Safety: found before a transaction writes anything, for a half of one must never be applied.
  if (!(request.sortTarget === undefined || request.sortTarget in COMPARERS))
    throw kvError("INVALID_SORT_OPTION");
}

/**
 * The answer under `header`, whose revision is what "no revision" means (a transaction reads its own writes).
 * With `take`, keys that need no sorting or filter are lent to it instead, as etcd encodes them; where it
 * answers false the walk ends, and the rest is not counted.
 */
export function readRange(
  store: Store,
  request: RangeRequest,
  header: ResponseHeader,
  take?: SpanTaker<boolean>,
): RangeResponse {
  checkRangeRevision(store, request);
  const revision = request.revision || header.revision;
  const range = textRange(request.key, request.rangeEnd);
  const kvs: KeyValue[] = [];
  if (request.countOnly) return { header, kvs, more: false, count: store.index.count(range, revision) };
  const limit = (request.limit ?? 0) > 0 ? request.limit! : Number.POSITIVE_INFINITY;
  const { records } = store;
  const { keysOnly } = request;
  const shown = (kv: KeyValue): KeyValue => (keysOnly ? withoutValue(kv) : kv);
  if (!isDirect(request)) {
    // With filters or an order of values everything is read first, as etcd does.
    store.index.visitLive(range, revision, (main, sub) => kvs.push(records.read(main, sub)) > 0);
    const kept = sorted(filtered(kvs, request), request);
    return { header, kvs: kept.slice(0, limit).map(shown), more: kept.length > limit, count: kvs.length };
  }
  let isEnough = false;
  let isCut = false;
  let count = 0;
  store.index.visitLive(range, revision, (main, sub) => {
    isCut = isEnough;
    if (isCut || ++count > limit) return false;
    if (!take) kvs.push(shown(records.read(main, sub)));
    else if (keysOnly) isEnough = !showKeyValue(shown(records.read(main, sub)), take);
    else isEnough = !records.show(main, sub, take);
    return true;
  });
  if (isCut) return { header, kvs, more: true, count };
  const more = count > limit;
  return { header, kvs, more, count: more ? store.index.count(range, revision) : count };
}

/** Whether keys can be read in the order of the index up to the limit. */
function isDirect(request: RangeRequest): boolean {
  const order = request.sortOrder ?? "none";
  const target = request.sortTarget ?? "key";
  const ordered = order !== "none" ? order === "ascend" && target === "key" : target === "key";
  return (
    ordered &&
    !request.minModRevision &&
    !request.maxModRevision &&
    !request.minCreateRevision &&
    !request.maxCreateRevision
  );
}

function filtered(kvs: readonly KeyValue[], request: RangeRequest): KeyValue[] {
  const {
    minModRevision: minMod,
    maxModRevision: maxMod,
    minCreateRevision: minNew,
    maxCreateRevision: maxNew,
  } = request;
  return kvs.filter(
    (kv) =>
      !(minMod && kv.modRevision < minMod) &&
      !(maxMod && kv.modRevision > maxMod) &&
      !(minNew && kv.createRevision < minNew) &&
      !(maxNew && kv.createRevision > maxNew),
  );
}

const COMPARERS: Readonly<Record<SortTarget, (a: KeyValue, b: KeyValue) => number>> = {
  key: (a, b) => compareBytes(a.key, b.key),
  version: (a, b) => a.version - b.version,
  create: (a, b) => a.createRevision - b.createRevision,
  mod: (a, b) => a.modRevision - b.modRevision,
  value: (a, b) => compareBytes(a.value, b.value),
};

function sorted(kvs: KeyValue[], request: RangeRequest): KeyValue[] {
  const target = request.sortTarget ?? "key";
  let order = request.sortOrder ?? "none";
  // As etcd: an order of something other than keys is ascending where none is given.
  if (order === "none" && target !== "key") order = "ascend";
  if (order === "none") return kvs;
  const compare = COMPARERS[target];
  return kvs.sort(order === "ascend" ? compare : (a, b) => compare(b, a));
}

const NOTHING = Buffer.alloc(0);

function withoutValue(kv: KeyValue): KeyValue {
  return { ...kv, value: NOTHING };
}
