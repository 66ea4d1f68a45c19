/** Deduplicates ownerReferences: the garbage collector would count a repeated owner twice. */
import { JsonSet, type KubernetesObject } from "@quorate/object";
import type { Exchange } from "../exchange.ts";

const WHAT = "API server dedups owner references in 1.20+, and may reject such requests as early as 1.24";

/**
 * Removes duplicate references in place, with a warning. `when` names their source: "" for the client,
 * ` after mutating admission happens` for plugins.
 */
export function dropRepeatedOwners(exchange: Exchange, { metadata }: KubernetesObject, when = ""): void {
  const given = metadata.ownerReferences;
  if (given === undefined || given.length < 2) return;
  const kept: typeof given = [];
  const repeated: string[] = [];
  const uidCounts = new Map<string, number>();
  for (const { uid } of given) uidCounts.set(uid, (uidCounts.get(uid) ?? 0) + 1);
  const seen = new JsonSet();
  for (const owner of given) {
    if (uidCounts.get(owner.uid) !== 1 && !seen.add(owner)) repeated.push(owner.uid);
    else kept.push(owner);
  }
  if (repeated.length === 0) return;
  metadata.ownerReferences = kept;
  const uids = `duplicate UID(s) observed: ${repeated.join(", ")}`;
  const field = `.metadata.ownerReferences contains duplicate entries${when}`;
  exchange.warn(`${field}; ${WHAT}; please fix your requests; ${uids}`);
}
