/**
 * Discovery: `/api`, `/apis` and the paths below them down to the group version. Serves the legacy documents,
 * and aggregated discovery if the client requests it. Documents are built once for each generation of the
 * schema.
 */
import { type GroupVersionKind, goJson, type JsonObject, methodNotAllowed } from "@quorate/object";
import { aggregatedDiscovery, apiGroup, apiGroupList, apiResourceList, apiVersions } from "@quorate/openapi";
import type { SchemaRegistry } from "@quorate/schema";
import type { MergedDiscovery } from "../aggregation/merged-discovery.ts";
import { parseAccept } from "../request/accept.ts";
import { CONTENT_TYPES, DOCUMENT_OFFER, type Offer, PLAIN_OFFER } from "../response/media-type.ts";
import { sendNotFoundInGroup } from "../response/page-not-found.ts";
import type { Representation } from "../response/representation.ts";
import { CachedDocument } from "./cached-document.ts";
import type { RouteContext, Routes } from "./fixed-routes.ts";

const AGGREGATED_TYPE = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/** Serves what the schema has, including the current groups of CRDs. */
export class DiscoveryRoutes {
  readonly #schema: SchemaRegistry;
  readonly #representation: Representation;
  readonly #serverAddress: () => string;
  readonly #merged: MergedDiscovery;
  #generation = -1;
  readonly #aggregated = new Map<string, CachedDocument>();
  /** The last document that included aggregated APIs. */
  #shared: { readonly text: string; readonly document: CachedDocument } | undefined;

  constructor(
    schema: SchemaRegistry,
    representation: Representation,
    merged: MergedDiscovery,
    serverAddress: () => string,
  ) {
    this.#schema = schema;
    this.#merged = merged;
    this.#representation = representation;
    this.#serverAddress = serverAddress;
  }

  add(router: Routes): void {
    router.get("/api", (ctx) => this.#serveRoot(ctx, "/api"));
    router.get("/apis", (ctx) => this.#serveRoot(ctx, "/apis"));
    // For any method: where there is no such group or version, a 404 comes before a 405.
    router.all("/api/:version", (ctx) => this.#serveVersion(ctx, "", ctx.params["version"]!));
    router.all("/apis/:group", (ctx) => this.#serveGroup(ctx, ctx.params["group"]!));
    router.all("/apis/:group/:version", (ctx) =>
      this.#serveVersion(ctx, ctx.params["group"]!, ctx.params["version"]!),
    );
  }

  /** `/api/v1`, `/apis/apps`, `/apis/apps/v1`, ...: for the list of paths. */
  paths(): string[] {
    const own = this.#schema.groups().flatMap(({ group, versions }) => {
      const root = group === "" ? "/api" : `/apis/${group}`;
      return [...(group === "" ? [] : [root]), ...versions.map(({ version }) => `${root}/${version}`)];
    });
    return [...own, ...this.#merged.paths()];
  }

  #serveRoot(ctx: RouteContext, path: "/api" | "/apis"): void | Promise<void> {
    const isOwn = path === "/api" || this.#merged.isOwn;
    if (wantsAggregated(ctx.headers.accept)) {
      ctx.set("cache-control", "public");
      return isOwn ? this.#aggregatedOf(path).send(ctx) : this.#sendShared(ctx);
    }
    if (path === "/apis") {
      const groups = this.#merged.isBuiltin ? apiGroupList(this.#schema) : this.#merged.groupList();
      return this.#send(ctx, "APIGroupList", groups, DOCUMENT_OFFER);
    }
    const addresses = [{ clientCIDR: "0.0.0.0/0", serverAddress: this.#serverAddress() }];
    return this.#send(ctx, "APIVersions", apiVersions(this.#schema, addresses), DOCUMENT_OFFER);
  }

  #aggregatedOf(path: "/api" | "/apis"): CachedDocument {
    if (this.#generation !== this.#schema.generation) {
      this.#aggregated.clear();
      this.#generation = this.#schema.generation;
    }
    let document = this.#aggregated.get(path);
    if (document === undefined) {
      const body = Buffer.from(`${goJson(aggregatedDiscovery(this.#schema, path))}\n`);
      document = new CachedDocument(body, AGGREGATED_TYPE);
      this.#aggregated.set(path, document);
    }
    return document;
  }

  async #sendShared(ctx: RouteContext): Promise<void> {
    const text = await this.#merged.aggregated();
    if (this.#shared?.text !== text) {
      this.#shared = { text, document: new CachedDocument(Buffer.from(text), AGGREGATED_TYPE) };
    }
    await this.#shared.document.send(ctx);
  }

  #serveGroup(ctx: RouteContext, group: string): void {
    const body = this.#merged.isBuiltin ? apiGroup(this.#schema, group) : this.#merged.group(group);
    if (body === undefined) sendNotFoundInGroup(ctx.state.exchange, this.#schema, group);
    else this.#send(ctx, "APIGroup", body, PLAIN_OFFER);
  }

  #serveVersion(ctx: RouteContext, group: string, version: string): void {
    const body = apiResourceList(this.#schema, group, version);
    if (body === undefined) sendNotFoundInGroup(ctx.state.exchange, this.#schema, group);
    else this.#send(ctx, "APIResourceList", body, PLAIN_OFFER);
  }

  #send(ctx: RouteContext, kind: string, document: JsonObject, offer: Offer): void {
    const { exchange } = ctx.state;
    if (exchange.method !== "GET" && exchange.method !== "HEAD") throw methodNotAllowed();
    const gvk: GroupVersionKind = { group: "", version: "v1", kind };
    const media = this.#representation.negotiate(exchange, offer);
    ctx.set("content-type", CONTENT_TYPES[media.encoding]);
    ctx.body = this.#representation.valueBytes(exchange, gvk, document, media);
  }
}

/** Whether the client's first choice that is served at all is the aggregated form. */
function wantsAggregated(accept: string | undefined): boolean {
  if (accept === undefined || !accept.includes("APIGroupDiscoveryList")) return false;
  for (const { type, subtype, params } of parseAccept(accept)) {
    const isJson = (type === "application" && (subtype === "json" || subtype === "*")) || type === "*";
    const as = params.get("as");
    if (as === undefined) return false;
    if (isJson && as === "APIGroupDiscoveryList" && params.get("g") === "apidiscovery.k8s.io") {
      if (params.get("v") === "v2") return true;
    }
  }
  return false;
}
