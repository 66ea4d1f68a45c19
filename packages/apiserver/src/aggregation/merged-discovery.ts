/** Merges the discovery documents of this server and all aggregated API servers. */
import type { Clock } from "@quorate/base";
import { goJson, type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import { aggregatedDiscovery } from "@quorate/openapi";
import { apiVersionOf, type SchemaRegistry } from "@quorate/schema";
import type { Aggregator } from "./aggregator.ts";
import { type ListedGroup, listedGroups } from "./listed-groups.ts";
import { RemoteDiscovery } from "./remote-discovery.ts";

/** One instance per server; needed only if there are aggregated APIs. */
export class MergedDiscovery {
  readonly #schema: SchemaRegistry;
  readonly #aggregator: Aggregator;
  readonly #remote: RemoteDiscovery;

  constructor(schema: SchemaRegistry, aggregator: Aggregator, clock: Clock) {
    this.#schema = schema;
    this.#aggregator = aggregator;
    this.#remote = new RemoteDiscovery(aggregator, clock);
  }

  /** There are no aggregated APIs. */
  get isOwn(): boolean {
    return this.#aggregator.services.isEmpty;
  }

  /** Only built-in groups are served, whose order is fixed. */
  get isBuiltin(): boolean {
    return this.isOwn && this.#schema.crdResources().next().done === true;
  }

  /** The body of `/apis`. */
  groupList(): JsonObject {
    return { kind: "APIGroupList", apiVersion: "v1", groups: this.#groups("api-service").map(groupEntry) };
  }

  /** The body of `/apis/<group>`; undefined if it is not served. */
  group(name: string): JsonObject | undefined {
    const found = this.#groups().find(({ group }) => group === name);
    return found && { kind: "APIGroup", apiVersion: "v1", ...groupEntry(found) };
  }

  /** `/apis/<group>` and `/apis/<group>/<version>` of aggregated API servers. */
  paths(): string[] {
    return this.#aggregator.services
      .remotes()
      .flatMap(({ group, version }) => (group === "" ? [] : [`/apis/${group}`, `/apis/${group}/${version}`]));
  }

  /** The aggregated body of `/apis`, as a string. Never rejects: unavailable servers are marked as stale. */
  async aggregated(): Promise<string> {
    const own = aggregatedDiscovery(this.#schema, "/apis");
    const versions = new Map<string, JsonObject>();
    for (const item of objectsIn(own, "items")) {
      const group = stringIn(objectIn(item, "metadata"), "name");
      for (const one of objectsIn(item, "versions"))
        versions.set(`${group}/${stringIn(one, "version")}`, one);
    }
    const items = await Promise.all(
      this.#groups().map(async ({ group, versions: listed }) => ({
        metadata: { name: group },
        versions: await Promise.all(
          listed.map(({ version, remote }) =>
            remote ? this.#remote.versionOf(remote) : versions.get(`${group}/${version}`)!,
          ),
        ),
      })),
    );
    return `${goJson({ ...own, items })}\n`;
  }

  #groups(tie?: "api-service"): readonly ListedGroup[] {
    const own = this.#schema.groups();
    return listedGroups(own, this.#aggregator.services, tie).filter(({ group }) => group !== "");
  }
}

function groupEntry({ group, versions }: ListedGroup): JsonObject {
  const entries = versions.map(({ version }) => ({ groupVersion: apiVersionOf(group, version), version }));
  return { name: group, versions: entries, preferredVersion: entries[0]! };
}
