/**
 * Decides a quota's `status.used` from a count of its objects. Admission charges an object before it is
 * stored, so usage above the count belongs to writes that are in flight or have failed.
 *
 * Safety: lowering usage to the count would let others take the room of writes in flight. So it is lowered by
 * what objects have released, and beyond that only by charges that are too old to be in flight.
 *
 *   used 10, 6 objects, 1 released        -> 9
 *   3 s and 2 charges later, 7 objects    -> 9: the objects and the new charges
 *   3 s later, 8 objects                  -> 8
 */
import { addAll, excessOver, type Resources } from "@quorate/kinds";

/** How long after its charge a write is taken to be stored or to have failed. */
export const IN_FLIGHT_MS = 3_000;

/** The objects of a quota, as counted. */
export interface Count {
  /** Has every name that was counted. */
  readonly total: Resources;
  /** What objects had released when the count began, and is still part of the stored usage. */
  readonly released: Resources;
  readonly begunAtMs: number;
}

/** Of a quota whose usage is above its count. */
export interface Surplus {
  readonly sinceMs: number;
  /** As last written. */
  readonly used: Resources;
  /** Between `sinceMs` and that write. */
  readonly charged: Resources;
}

/** The usage that replaces `stored`, and the `surplus` of the next call once that is written. */
export function chargedUsage(
  stored: Resources,
  { total, released, begunAtMs }: Count,
  surplus: Surplus | undefined,
  nowMs: number,
): { readonly used: Resources; readonly surplus: Surplus | undefined } {
  const charged = excessOver(stored, surplus?.used ?? stored);
  if (surplus) addAll(charged, surplus.charged);
  const isOld = surplus !== undefined && begunAtMs >= surplus.sinceMs + IN_FLIGHT_MS;
  const above = excessOver(excessOver(stored, released), total);
  const kept: Resources = new Map();
  for (const [name, quantity] of above) {
    const most = isOld ? charged.get(name) : quantity;
    if (total.has(name) && most) kept.set(name, most.compare(quantity) < 0 ? most : quantity);
  }
  const used = new Map(total);
  addAll(used, kept);
  if (kept.size === 0) return { used, surplus: undefined };
  if (surplus && !isOld) return { used, surplus: { sinceMs: surplus.sinceMs, used, charged } };
  return { used, surplus: { sinceMs: nowMs, used, charged: new Map() } };
}
