/** The form of private keys that every client reads. */
import { createPrivateKey } from "node:crypto";

/**
 * A PKCS#8 key of an elliptic curve as SEC1 (`EC PRIVATE KEY`); any other text as it is. Compat: fabric8's
 * Java client takes EC keys of kubeconfigs in that form only.
 */
export function sec1Key(pem: string): string {
  if (!pem.includes("BEGIN PRIVATE KEY")) return pem;
  const key = createPrivateKey(pem);
  return key.asymmetricKeyType === "ec" ? key.export({ type: "sec1", format: "pem" }).toString() : pem;
}
