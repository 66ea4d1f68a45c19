/** Warnings that several API groups share: object names and lists of addresses. */

import { checkDns1123Label, type KubernetesObject } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** Bound: warnings about one list, of which a response has room for some dozens. */
const LIST_WARNINGS_MAX = 200;

/** Warnings of each string of the list at `field`. */
export function listWarnings(
  texts: readonly string[],
  field: string,
  warningsOf: (field: string, text: string) => string[],
): string[] {
  return texts.flatMap((text, index) => warningsOf(`${field}[${index}]`, text)).slice(0, LIST_WARNINGS_MAX);
}

/** Returns the warnings of a create, or of an update if the current object is given. */
export type Warnings<T = KubernetesObject> = Required<KindRules<T>>["warnings"];

const SURPRISING = "which can result in surprising behavior; a DNS label is recommended";

/** Warns of a name that is not a DNS label; `use` says what the name becomes part of. */
export function nameWarnings({ metadata }: KubernetesObject, use: string): string[] {
  const found = checkDns1123Label(metadata.name ?? "");
  return found.length === 0
    ? []
    : [`metadata.name: this is used in ${use}, ${SURPRISING}: [${found.join(" ")}]`];
}
