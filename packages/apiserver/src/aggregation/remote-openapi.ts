/** The OpenAPI documents of aggregated API servers, limited to their own group versions. */
import type { Clock } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import { objectIn, stringIn } from "@quorate/object";
import { type ForeignSpec, specOfPaths } from "@quorate/openapi";
import type { ReadAnswer } from "../proxy/read-answer.ts";
import type { Aggregator } from "./aggregator.ts";
import { KeptDocuments } from "./kept-documents.ts";

/** Bound: how long a client waits for the documents of a server that is slow. */
const LIMIT_MS = 10_000;
const USER = { name: "system:aggregator", uid: "", groups: [], extra: {} };

/** One instance per server; servers that do not respond are left out of the documents. */
export class RemoteOpenApi {
  readonly #aggregator: Aggregator;
  readonly #v2: KeptDocuments<ForeignSpec>;
  readonly #v3: KeptDocuments<string>;

  constructor(aggregator: Aggregator, clock: Clock) {
    this.#aggregator = aggregator;
    const about = { user: USER, limitMs: LIMIT_MS, accept: "application/json" };
    this.#v2 = new KeptDocuments(aggregator.client, clock, {
      question: () => ({ ...about, path: "/openapi/v2" }),
      read: (answer, { group, version }) => specOfPaths(parse(answer), `/apis/${group}/${version}/`),
    });
    this.#v3 = new KeptDocuments(aggregator.client, clock, {
      question: () => ({ ...about, path: "/openapi/v3" }),
      read: (answer, { group, version }) => {
        const listed = objectIn(objectIn(parse(answer), "paths"), `apis/${group}/${version}`);
        return stringIn(listed, "serverRelativeURL");
      },
    });
  }

  /** Parts of the v2 document; the same objects as long as nothing has changed. */
  async specs(): Promise<readonly ForeignSpec[]> {
    return (await this.#all(this.#v2)).map(({ document }) => document);
  }

  /** Entries of the v3 index, by path: where each document is. */
  async index(): Promise<ReadonlyMap<string, string>> {
    const all = await this.#all(this.#v3);
    return new Map(all.flatMap(({ path, document }) => (document === "" ? [] : [[path, document]])));
  }

  async #all<T>(documents: KeptDocuments<T>): Promise<{ readonly path: string; readonly document: T }[]> {
    const available = this.#aggregator.services.remotes().filter(({ isAvailable }) => isAvailable);
    const answers = await Promise.allSettled(available.map((remote) => documents.of(remote)));
    return answers.flatMap((answer, i) => {
      const { group, version } = available[i]!;
      const path = `apis/${group}/${version}`;
      return answer.status === "fulfilled" ? [{ path, document: answer.value }] : [];
    });
  }
}

function parse({ status, bytes }: ReadAnswer): JsonObject {
  if (status !== 200) throw new Error(`the server answered ${status}`);
  return JSON.parse(bytes.toString()) as JsonObject;
}
