/** Reads a list in pages: all pods of a large cluster are longer than a string can be. */
import { fieldOf, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";

/** Bound: objects in one response. */
const LIMIT = "500";

/** One page of a list. */
export interface ListPage {
  /** Each with its apiVersion and kind, which the server leaves out. */
  readonly objects: KubernetesObject[];
  readonly resourceVersion: string;
}

/** `read` requests the list with the given query parameters; `first` adds some for the first page. */
export async function* readPages(
  read: (query: Record<string, string>) => Promise<unknown>,
  first: Record<string, string> = {},
): AsyncGenerator<ListPage> {
  for (let from = first; ; ) {
    const page = await read({ limit: LIMIT, ...from });
    const metadata = fieldOf(page, "metadata");
    const kind = stringIn(page, "kind").replace(/List$/, "");
    const type = { apiVersion: fieldOf(page, "apiVersion"), kind };
    const objects = objectsIn(page, "items").map((item) => ({ ...type, ...item }) as KubernetesObject);
    yield { objects, resourceVersion: stringIn(metadata, "resourceVersion") };
    const next = stringIn(metadata, "continue");
    if (next === "") return;
    from = { continue: next };
  }
}
