/** Lists a collection of the API page by page. */
import { type ApiClient, readPages } from "@quorate/client";
import type { KubernetesObject } from "@quorate/object";

/** The objects, each with its apiVersion and kind; `asOf` reads a past revision. Rejects as `client.get`. */
export async function* listPages(
  client: ApiClient,
  collection: string,
  asOf?: number,
): AsyncGenerator<KubernetesObject> {
  const read = (query: Record<string, string>) => client.get(`${collection}?${new URLSearchParams(query)}`);
  for await (const page of readPages(read, asOf === undefined ? {} : { asOf: String(asOf) }))
    yield* page.objects;
}
