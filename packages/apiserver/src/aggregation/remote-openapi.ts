/** The OpenAPI documents of aggregated API servers, limited to their own group versions. */
import type { Clock } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import { objectIn, parseJson, stringIn } from "@quorate/object";
import { type AggregatedSpec, specOfPaths } from "@quorate/openapi";
import type { BufferedResponse } from "../proxy/read-response.ts";
import type { Aggregator } from "./aggregator.ts";
import { DocumentCache } from "./document-cache.ts";

/** Bound: how long a client waits for the documents of a server that is slow. */
const LIMIT_MS = 10_000;
const USER = { name: "system:aggregator", uid: "", groups: [], extra: {} };

/** One instance per server; servers that do not respond are left out of the documents. */
export class RemoteOpenApi {
  readonly #aggregator: Aggregator;
  readonly #v2: DocumentCache<AggregatedSpec>;
  readonly #v3: DocumentCache<string>;

  constructor(aggregator: Aggregator, clock: Clock) {
    this.#aggregator = aggregator;
    const about = { user: USER, limitMs: LIMIT_MS, accept: "application/json" };
    this.#v2 = new DocumentCache(aggregator.client, clock, {
      request: () => ({ ...about, path: "/openapi/v2" }),
      read: (result, { group, version }) => specOfPaths(parse(result), `/apis/${group}/${version}/`),
    });
    this.#v3 = new DocumentCache(aggregator.client, clock, {
      request: () => ({ ...about, path: "/openapi/v3" }),
      read: (result, { group, version }) => {
        const listed = objectIn(objectIn(parse(result), "paths"), `apis/${group}/${version}`);
        return stringIn(listed, "serverRelativeURL");
      },
    });
  }

  /** Parts of the v2 document; the same objects as long as nothing has changed. */
  async specs(): Promise<readonly AggregatedSpec[]> {
    return (await this.#all(this.#v2)).map(({ document }) => document);
  }

  /** Entries of the v3 index, by path: where each document is. */
  async index(): Promise<ReadonlyMap<string, string>> {
    const all = await this.#all(this.#v3);
    return new Map(all.flatMap(({ path, document }) => (document === "" ? [] : [[path, document]])));
  }

  async #all<T>(documents: DocumentCache<T>): Promise<{ readonly path: string; readonly document: T }[]> {
    const available = this.#aggregator.services.remotes().filter(({ isAvailable }) => isAvailable);
    const results = await Promise.allSettled(available.map((remote) => documents.of(remote)));
    return results.flatMap((result, i) => {
      const { group, version } = available[i]!;
      const path = `apis/${group}/${version}`;
      return result.status === "fulfilled" ? [{ path, document: result.value }] : [];
    });
  }
}

function parse({ status, bytes }: BufferedResponse): JsonObject {
  if (status !== 200) throw new Error(`the server responded with ${status}`);
  return parseJson(bytes.toString()) as JsonObject;
}
