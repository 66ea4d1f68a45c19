/** Spelling suggestions for messages about unknown names. */
import { distance } from "fastest-levenshtein";

/** `; did you mean X?` with the nearest of `names`, or "" if none is near. */
export function suggestionFor(name: string, names: Iterable<string>): string {
  let nearest = "";
  // More edits than a quarter of the letters make another name, not a misspelling.
  let least = Math.max(2, Math.floor(name.length / 4)) + 1;
  for (const known of names) {
    if (Math.abs(known.length - name.length) >= least) continue;
    const edits = distance(name.toLowerCase(), known.toLowerCase());
    if (edits < least) [nearest, least] = [known, edits];
  }
  return nearest && `; did you mean ${nearest}?`;
}
