/** Hashes a sensitive value for a metric label, as kube-apiserver does. */
import { createHash } from "node:crypto";

/** `sha256:...`; "" for nothing. */
export function hashText(text: string): string {
  return text === "" ? "" : `sha256:${createHash("sha256").update(text).digest("hex")}`;
}
