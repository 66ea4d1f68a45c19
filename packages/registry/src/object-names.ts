/** System metadata of a new object: uid, creationTimestamp, and names from generateName. */
import type { Random } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";

const NAME_BYTES_MAX = 63;
const SUFFIX_LENGTH = 5;
/** No vowels and no look-alikes, so that no words are formed. */
const SUFFIX_CHARACTERS = "bcdfghjklmnpqrstvwxz2456789";

/** The generateName prefix plus five random characters, 63 bytes at most. */
export function generatedName(base: string, random: Random): string {
  let suffix = "";
  for (let i = 0; i < SUFFIX_LENGTH; i++) suffix += SUFFIX_CHARACTERS[random.int(SUFFIX_CHARACTERS.length)];
  return base.slice(0, NAME_BYTES_MAX - SUFFIX_LENGTH) + suffix;
}

/** Sets the server-owned metadata of a new object, in place. */
export function fillSystemMetadata(object: KubernetesObject, now: string): void {
  const { metadata } = object;
  metadata.uid = crypto.randomUUID();
  metadata.creationTimestamp = now;
  if ("deletionTimestamp" in metadata) delete metadata.deletionTimestamp;
  if ("deletionGracePeriodSeconds" in metadata) delete metadata.deletionGracePeriodSeconds;
  if ("selfLink" in metadata) delete metadata.selfLink;
}
