/** Create and update strategy of Secrets. */
import { type KubernetesObject, setOwn, stringMapIn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";

/** stringData is write-only: it is merged into data, as base64. */
function mergeStringData(secret: KubernetesObject): void {
  const texts = Object.entries(stringMapIn(secret, "stringData"));
  if (texts.length > 0) {
    const data = { ...stringMapIn(secret, "data") };
    for (const [key, text] of texts) setOwn(data, key, Buffer.from(text, "utf8").toString("base64"));
    secret.data = data;
  }
  // Compat: a key that was given as null has no bytes.
  const empty = Object.entries(stringMapIn(secret, "data")).filter(([, value]) => value === null);
  if (empty.length > 0) {
    secret.data = { ...stringMapIn(secret, "data"), ...Object.fromEntries(empty.map(([key]) => [key, ""])) };
  }
  delete secret.stringData;
}

export const secretStrategy: KindRules = {
  settle: mergeStringData,
  prepareCreate: mergeStringData,
  prepareUpdate: mergeStringData,
};
