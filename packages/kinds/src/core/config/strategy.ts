/** Create and update strategy of Secrets. */
import { setOwn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type { Secret } from "@quorate/schema/api/core/v1";

/** stringData is write-only: it is merged into data, as base64. */
function mergeStringData(secret: Secret): void {
  const texts = Object.entries(secret.stringData ?? {});
  if (texts.length > 0) {
    const data = { ...secret.data };
    for (const [key, text] of texts) setOwn(data, key, Buffer.from(text, "utf8").toString("base64"));
    secret.data = data;
  }
  // Compat: a key that was given as null has no bytes.
  const empty = Object.entries(secret.data ?? {}).filter(([, value]) => value === null);
  if (empty.length > 0)
    secret.data = { ...secret.data, ...Object.fromEntries(empty.map(([key]) => [key, ""])) };
  delete secret.stringData;
}

/** A Secret is stored with `data` alone. */
export const secretStrategy: KindRules<Secret> = {
  settle: mergeStringData,
  prepareCreate: mergeStringData,
  prepareUpdate: mergeStringData,
};
