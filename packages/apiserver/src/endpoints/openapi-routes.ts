/**
 * `/openapi/v2` and `/openapi/v3`: built on first request, incrementally so that other work can run, and
 * cached until the served kinds change.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import {
  type JsonObject,
  notAcceptable,
  objectJson,
  parseJson,
  resourceNotFound,
  type Steps,
} from "@quorate/object";
import {
  type AggregatedSpec,
  loadDescriptions,
  OpenApiV2Writer,
  openApiV3Paths,
  openApiV3Protobuf,
  openApiV3Text,
  V2_JSON,
  V2_PROTOBUF,
} from "@quorate/openapi";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { RemoteOpenApi } from "../aggregation/remote-openapi.ts";
import { parseAccept } from "../request/accept.ts";
import { CachedDocument } from "./cached-document.ts";
import type { RouteContext, Routes } from "./fixed-routes.ts";

const PREFIX = "/openapi/v3/";
/**
 * The media type that kubectl requests, and that of the response; the form with `@` is a deprecated alias.
 */
const PROTOBUF = {
  v2: "application/com.github.proto-openapi.spec.v2.v1.0+protobuf",
  v3: "application/com.github.proto-openapi.spec.v3.v1.0+protobuf",
};
/** Bound: how long building runs before other work may run. */
const SLICE_MS = 5;
const YEAR_SECONDS = 31_536_000;

/** The hash of a v3 document, valid for these tables: a change of a CRD replaces its tables. */
interface HashedDocument {
  readonly resources: readonly ResourceTable[];
  readonly hash: string;
}

/** Serves what the schema has; documents are built lazily. */
export class OpenApiRoutes {
  readonly #schema: SchemaRegistry;
  #generation = -1;
  /** By path: `v2`, `v3` (the index) and `v3/<path>`. A promise is shared by concurrent requests. */
  readonly #documents = new Map<string, Promise<CachedDocument>>();
  /** Of the last index, by path. */
  #hashes: ReadonlyMap<string, HashedDocument> = new Map();
  readonly #remote: RemoteOpenApi;
  readonly #v2Writers: Readonly<Record<"json" | "protobuf", OpenApiV2Writer>>;
  /** The last v2 documents that included aggregated APIs, by format. */
  #shared = new Map<string, Promise<CachedDocument>>();
  #sharedSpecs: readonly unknown[] = [];
  /** The last index that had documents of aggregated API servers. */
  #sharedIndex: { readonly text: string; readonly document: CachedDocument } | undefined;

  constructor(schema: SchemaRegistry, remote: RemoteOpenApi) {
    this.#schema = schema;
    this.#remote = remote;
    this.#v2Writers = {
      json: new OpenApiV2Writer(schema, V2_JSON),
      protobuf: new OpenApiV2Writer(schema, V2_PROTOBUF),
    };
  }

  add(router: Routes): void {
    router.get("/openapi/v2", (ctx) => this.#serveV2(ctx));
    router.get("/openapi/v3", (ctx) => this.#serveIndex(ctx));
    router.get(`${PREFIX}*path`, (ctx) => this.#serveVersion(ctx, ctx.params["path"]!));
  }

  async #serveV2(ctx: RouteContext): Promise<void> {
    const form = formOf(ctx.headers.accept, PROTOBUF.v2);
    const name = form === "json" ? "v2" : "v2.protobuf";
    const specs = await this.#remote.specs();
    const document = await (specs.length === 0 ? this.#document(name) : this.#sharedDocument(name, specs));
    await document.send(ctx);
  }

  /** As `#document`, merged with the documents of aggregated API servers. */
  #sharedDocument(name: string, specs: readonly AggregatedSpec[]): Promise<CachedDocument> {
    this.#forgetOld();
    if (!areSame(specs, this.#sharedSpecs)) {
      this.#shared = new Map();
      this.#sharedSpecs = specs;
    }
    let document = this.#shared.get(name);
    if (document === undefined) {
      document = this.#makeV2(name, specs);
      const documents = this.#shared.set(name, document);
      document.catch(() => documents.delete(name));
    }
    return document;
  }

  async #serveIndex(ctx: RouteContext): Promise<void> {
    requireJson(ctx.headers.accept);
    const [document, others] = await Promise.all([this.#document("v3"), this.#remote.index()]);
    await (others.size === 0 ? document : this.#joinIndex(document, others)).send(ctx);
  }

  #joinIndex({ body }: CachedDocument, others: ReadonlyMap<string, string>): CachedDocument {
    const { paths } = parseJson(body.toString()) as { paths: Record<string, unknown> };
    for (const [path, serverRelativeURL] of others) paths[path] = { serverRelativeURL };
    const text = `${objectJson({ paths })}\n`;
    if (this.#sharedIndex?.text !== text) {
      this.#sharedIndex = { text, document: new CachedDocument(Buffer.from(text), "application/json") };
    }
    return this.#sharedIndex.document;
  }

  async #serveVersion(ctx: RouteContext, path: string): Promise<void> {
    const form = formOf(ctx.headers.accept, PROTOBUF.v3);
    if (!openApiV3Paths(this.#schema).includes(path)) throw resourceNotFound();
    const json = await this.#document(`v3/${path}`);
    const document = form === "json" ? json : await this.#document(`v3.protobuf/${path}`);
    const asked = ctx.state.exchange.query.text1("hash");
    if (asked === "") return document.send(ctx);
    // The hash in the index is that of the JSON document, and is used for both formats.
    if (asked.toUpperCase() !== json.hash) {
      ctx.status = 301;
      ctx.set("location", `${PREFIX}${path}?hash=${json.hash}`);
      return;
    }
    // A document addressed by its hash is immutable.
    const expires = new Date(Date.now() + YEAR_SECONDS * 1000).toUTCString();
    ctx.set({ "cache-control": "public, immutable", expires });
    return document.send(ctx);
  }

  #forgetOld(): void {
    if (this.#generation === this.#schema.generation) return;
    this.#documents.clear();
    this.#shared.clear();
    this.#generation = this.#schema.generation;
  }

  #document(name: string): Promise<CachedDocument> {
    this.#forgetOld();
    let document = this.#documents.get(name);
    if (document === undefined) {
      if (name === "v3") document = this.#makeIndex();
      else if (name.startsWith("v2")) document = this.#makeV2(name);
      else document = name.includes(".protobuf") ? this.#makeProtobuf(name) : this.#make(name);
      this.#documents.set(name, document);
      document.catch(() => this.#documents.delete(name));
    }
    return document;
  }

  async #makeV2(name: string, others: readonly AggregatedSpec[] = []): Promise<CachedDocument> {
    const descriptions = await loadDescriptions(this.#schema.differences);
    const isJson = name === "v2";
    const body = await finish(this.#v2Writers[isJson ? "json" : "protobuf"].write(descriptions, others));
    return finish(CachedDocument.inSteps(body, isJson ? "application/json" : PROTOBUF.v2));
  }

  async #make(name: string): Promise<CachedDocument> {
    const descriptions = await loadDescriptions(this.#schema.differences);
    const pieces = openApiV3Text(this.#schema, descriptions, name.slice("v3/".length));
    // Its CRD was deleted since the request began.
    if (pieces === undefined) throw resourceNotFound();
    return finish(jsonDocument(pieces));
  }

  async #makeProtobuf(name: string): Promise<CachedDocument> {
    const { body } = await this.#document(name.replace(".protobuf", ""));
    const bytes = await finish(openApiV3Protobuf(parseJson(body.toString()) as JsonObject));
    return finish(CachedDocument.inSteps(bytes, PROTOBUF.v3));
  }

  /**
   * Only the hashes of the documents are cached: few documents are ever requested. A hash outlives changes
   * of other groups, so that a new CRD does not cost the documents of all.
   */
  async #makeIndex(): Promise<CachedDocument> {
    const descriptions = await loadDescriptions(this.#schema.differences);
    const paths: Record<string, { serverRelativeURL: string }> = {};
    const hashes = new Map<string, HashedDocument>();
    for (const path of openApiV3Paths(this.#schema)) {
      const resources = resourcesAt(this.#schema, path);
      let hashed = this.#hashes.get(path);
      if (hashed === undefined || !areSame(hashed.resources, resources)) {
        const pieces = openApiV3Text(this.#schema, descriptions, path);
        // Its CRD was deleted while earlier documents were built.
        if (pieces === undefined) continue;
        hashed = { resources, hash: (await finish(jsonDocument(pieces))).hash };
        // Most documents are too small for `finish` to let other work run.
        await nextTurn();
      }
      hashes.set(path, hashed);
      paths[path] = { serverRelativeURL: `${PREFIX}${path}?hash=${hashed.hash}` };
    }
    this.#hashes = hashes;
    return new CachedDocument(Buffer.from(`${objectJson({ paths })}\n`), "application/json");
  }
}

/** What the v3 document of a group version is built from; none for other paths, whose documents are fixed. */
function resourcesAt(schema: SchemaRegistry, path: string): readonly ResourceTable[] {
  const [root, ...rest] = path.split("/");
  const [group = "", version] = root === "api" ? ["", ...rest] : rest;
  return schema.findGroup(group)?.versions.find((one) => one.version === version)?.resources ?? [];
}

function areSame(some: readonly unknown[], others: readonly unknown[]): boolean {
  return some.length === others.length && some.every((one, i) => one === others[i]);
}

function* jsonDocument(pieces: Iterable<string>): Steps<CachedDocument> {
  const buffers: Buffer[] = [];
  for (const piece of pieces) {
    buffers.push(Buffer.from(piece));
    yield;
  }
  return yield* CachedDocument.inSteps(Buffer.concat(buffers), "application/json");
}

/** Runs an incremental build to its result. */
async function finish<Result>(writing: Generator<void, Result>): Promise<Result> {
  for (let sliceStart = performance.now(); ; ) {
    const { done, value } = writing.next();
    if (done) return value;
    if (performance.now() - sliceStart < SLICE_MS) continue;
    await nextTurn();
    sliceStart = performance.now();
  }
}

/** The first format that the client accepts; JSON by default. */
function formOf(accept: string | undefined, protobuf: string): "json" | "protobuf" {
  if (accept === undefined || accept === "") return "json";
  for (const { type, subtype } of parseAccept(accept)) {
    const name = `${type}/${subtype.replace("@v1.0", ".v1.0")}`;
    if (name === protobuf) return "protobuf";
    if (type === "*" || (type === "application" && (subtype === "json" || subtype === "*"))) return "json";
  }
  throw notAcceptable(["application/json", protobuf]);
}

/** The index exists as JSON alone. */
function requireJson(accept: string | undefined): void {
  if (accept === undefined || accept === "") return;
  const takes = parseAccept(accept).some(
    ({ type, subtype }) =>
      type === "*" || (type === "application" && (subtype === "json" || subtype === "*")),
  );
  if (!takes) throw notAcceptable(["application/json"]);
}
