/** What a case file imports. */
import type { Profile } from "./profile.ts";
import type { Script } from "./script.ts";

export { type Changes, changed } from "./changes.ts";
export { type Fields, literal } from "./exact-json.ts";
export type { Script } from "./script.ts";
export type { CaseOptions, Subject } from "./subject.ts";

/** What generated cases depend on. */
export interface Draw {
  readonly seed: number;
  /** Multiplies the number of cases. */
  readonly scale: number;
}

/** The default export of a case file. */
export interface Cases {
  readonly profile: Profile;
  readonly write: (script: Script, draw: Draw) => void;
}

/** Cases for a server with this profile; `{}` is the default flags. */
export function cases(profile: Profile, write: Cases["write"]): Cases {
  return { profile, write };
}

/** A string of this length. */
export function long(length: number): string {
  return "a".repeat(length);
}

/** A list of this length. */
export function times<Item>(length: number, item: (index: number) => Item): Item[] {
  return Array.from({ length }, (_, index) => item(index));
}
