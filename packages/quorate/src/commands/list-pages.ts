/** Lists a collection of the API page by page. */
import type { ApiClient } from "@quorate/client";
import { fieldOf, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";

const PAGE_SIZE = 500;

/** The objects, each with its apiVersion and kind; `asOf` reads a past revision. Rejects as `client.get`. */
export async function* listPages(
  client: ApiClient,
  collection: string,
  asOf?: number,
): AsyncGenerator<KubernetesObject> {
  for (let from = asOf === undefined ? "" : `&asOf=${asOf}`; ; ) {
    const page = await client.get(`${collection}?limit=${PAGE_SIZE}${from}`);
    const type = { apiVersion: page.apiVersion, kind: stringIn(page, "kind").replace(/List$/, "") };
    for (const item of objectsIn(page, "items")) yield { ...type, ...item } as unknown as KubernetesObject;
    const next = stringIn(fieldOf(page, "metadata"), "continue");
    if (next === "") return;
    from = `&continue=${encodeURIComponent(next)}`;
  }
}
