/**
 * OpenAPI v2: one document for everything that is served, for clients older than v3. Parameters that occur
 * again and again are declared once (`#/parameters/<name>-<hash of their text>`).
 */

import { lookupTable } from "@quorate/base";
import { versionText } from "@quorate/base/kubernetes-version";
import type { CustomKind } from "@quorate/crd";
import { type JsonObject, objectJson, parseJson, runSteps, type Steps } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import { type AggregatedSpec, joinAggregatedSpecs } from "./aggregated-spec.ts";
import type { Descriptions } from "./descriptions.ts";
import { groupOperations, ROOT_DOCUMENTS, rootOperation } from "./discovery-operations.ts";
import { kindNames } from "./kind-names.ts";
import { V2_JSON, type V2Format } from "./openapi-v2-format.ts";
import type { Operation, QueryParameter } from "./operation.ts";
import { byPath } from "./pieces.ts";
import { PRETTY_TEXT, QueryTexts } from "./query-texts.ts";
import { operationsOf } from "./resource-operations.ts";
import { referenceTo, SchemaCollector } from "./schema-model.ts";

const OBJECT = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];
const CUSTOM = ["application/json", "application/yaml"];
const STREAMS = ["application/json;stream=watch", "application/vnd.kubernetes.protobuf;stream=watch"];
const PRODUCED: Readonly<Record<Operation["media"], readonly string[]>> = {
  object: OBJECT,
  stream: [...OBJECT, ...STREAMS],
  custom: CUSTOM,
  log: ["text/plain", ...OBJECT],
  any: ["*/*"],
  json: ["application/json"],
  keys: ["application/jwk-set+json"],
};
const RESPONSES: Readonly<Record<string, string>> = lookupTable({
  200: "OK",
  201: "Created",
  202: "Accepted",
});
/** Compat: kubectl up to 1.27 follows no reference when it looks whether dryRun and fieldValidation work. */
const UNSHARED: ReadonlySet<unknown> = new Set(["name", "dryRun", "fieldValidation"]);
const SECURITY = {
  BearerToken: {
    description: "Bearer Token authentication",
    type: "apiKey",
    name: "authorization",
    in: "header",
  },
};

/**
 * Writes the documents of one server in one format. A member is encoded as soon as it is built: hundreds of
 * CRDs take several times their bytes as objects, which the garbage collector would have to move.
 */
export class OpenApiV2Writer {
  readonly #schema: SchemaRegistry;
  readonly #format: V2Format;
  /** Slices of the last document. They are most of it, and a change of a CRD replaces only its kinds. */
  readonly #customModels = new WeakMap<CustomKind, Buffer>();

  constructor(schema: SchemaRegistry, format: V2Format) {
    this.#schema = schema;
    this.#format = format;
  }

  /** `others` are parts of aggregated API servers' documents. The result must not be changed. */
  *write(descriptions: Descriptions, others: readonly AggregatedSpec[] = []): Steps<Buffer> {
    const schema = this.#schema;
    const format = this.#format;
    // Safety: CRDs may come and go between the steps; the document is of those that are served now.
    const groups = schema.groups();
    const versions = groups.flatMap(({ group, versions: list }) => {
      return list.map(({ version }) => ({ group, version }));
    });
    const collector = new SchemaCollector(schema, descriptions, "v2", kindNames(schema, versions));
    const writer = new PathWriter(collector, new QueryTexts(schema, descriptions));
    const members = { paths: new Map<string, Buffer>(), definitions: new Map<string, Buffer>() };
    function* addPaths(operations: readonly Operation[]): Steps<void> {
      for (const [path, ofPath] of Object.entries(byPath(operations))) {
        members.paths.set(path, format.member("paths", path, writer.path(ofPath)));
        yield;
      }
    }
    yield* addPaths(Object.keys(ROOT_DOCUMENTS).map(rootOperation));
    for (const { group, versions: tables } of groups) {
      yield* addPaths(groupOperations(group));
      for (const table of tables) yield* addPaths(operationsOf(schema, group, table));
    }

    const own = { definitions: collector.schemas, parameters: writer.shared };
    const foreign = joinAggregatedSpecs(own, others);
    for (const [name, value] of Object.entries(foreign.paths)) {
      members.paths.set(name, format.member("paths", name, value as JsonObject));
      yield;
    }
    const kinds = new Map<Buffer, CustomKind>();
    for (const [name, value] of Object.entries({ ...own.definitions, ...foreign.definitions })) {
      const deferred = collector.deferred.get(name);
      const member =
        (deferred && this.#customModels.get(deferred.kind)) ??
        format.member("definitions", name, deferred?.build() ?? (value as JsonObject));
      members.definitions.set(name, member);
      if (deferred) kinds.set(member, deferred.kind);
      yield;
    }
    const parameters = Object.fromEntries(
      byName(Object.entries({ ...own.parameters, ...foreign.parameters })),
    );
    const pieces = format.pieces({
      before: {
        swagger: "2.0",
        info: { title: "Kubernetes", version: versionText(schema.gates.version.emulated) },
      },
      paths: byName(members.paths).map(([, member]) => member),
      definitions: byName(members.definitions).map(([, member]) => member),
      after: { parameters, securityDefinitions: SECURITY, security: [{ BearerToken: [] }] },
    });
    return yield* this.#join(pieces, kinds);
  }

  *#join(pieces: readonly Buffer[], kinds: ReadonlyMap<Buffer, CustomKind>): Steps<Buffer> {
    const document = Buffer.allocUnsafeSlow(pieces.reduce((sum, { length }) => sum + length, 0));
    let at = 0;
    for (const piece of pieces) {
      const kind = kinds.get(piece);
      if (kind) this.#customModels.set(kind, document.subarray(at, at + piece.length));
      at += piece.copy(document, at);
      yield;
    }
    return document;
  }
}

function byName<Value>(entries: Iterable<[string, Value]>): [string, Value][] {
  return [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** The document as an object. */
export function openApiV2Document(
  schema: SchemaRegistry,
  descriptions: Descriptions,
  others: readonly AggregatedSpec[] = [],
): JsonObject {
  const json = runSteps(new OpenApiV2Writer(schema, V2_JSON).write(descriptions, others));
  return parseJson(json.toString()) as JsonObject;
}

class PathWriter {
  readonly shared: Record<string, JsonObject> = {};
  readonly #collector: SchemaCollector;
  readonly #texts: QueryTexts;
  readonly #references = new Map<string, JsonObject>();
  /** By options type and name: their descriptions are too long to compare for each operation. */
  readonly #queries = new Map<string, JsonObject>();

  constructor(collector: SchemaCollector, texts: QueryTexts) {
    this.#collector = collector;
    this.#texts = texts;
  }

  /** Parameters that all operations of a path have are declared once for the path. */
  path(operations: readonly Operation[]): JsonObject {
    const parameters = operations.map((operation) => this.#parameters(operation));
    const shared = parameters[0]!.filter((item) => parameters.every((list) => list.includes(item)));
    const out: JsonObject = {};
    operations.forEach((operation, i) => {
      const own = parameters[i]!.filter((item) => !shared.includes(item));
      if (operation.body !== undefined) own.unshift(this.#body(operation.body));
      out[operation.method] = this.#operation(operation, own);
    });
    if (shared.length > 0) out.parameters = shared;
    return out;
  }

  #operation(operation: Operation, parameters: readonly JsonObject[]): JsonObject {
    const out: JsonObject = { description: operation.description };
    const general = operation.media === "custom" ? CUSTOM : operation.action === undefined ? OBJECT : ["*/*"];
    const consumes = operation.body?.types ?? general;
    if (operation.media !== "json" && operation.media !== "keys") out.consumes = [...consumes];
    else if (operation.media === "json" && operation.tag === "version") out.consumes = ["application/json"];
    out.produces = [...PRODUCED[operation.media]];
    out.schemes = ["https"];
    out.tags = [operation.tag];
    out.operationId = operation.id;
    if (parameters.length > 0) out.parameters = [...parameters];
    const responses: JsonObject = {};
    for (const [code, model] of Object.entries(operation.responses)) {
      const schema = model === "string" ? { type: "string" } : this.#collector.reference(model);
      responses[code] = { description: RESPONSES[code]!, schema };
    }
    responses["401"] = { description: "Unauthorized" };
    out.responses = responses;
    if (operation.action !== undefined) out["x-kubernetes-action"] = operation.action;
    if (operation.kind !== undefined) out["x-kubernetes-group-version-kind"] = { ...operation.kind };
    return out;
  }

  /**
   * By name, without the body; the same parameter is the same object, so that equal ones are found by
   * identity.
   */
  #parameters(operation: Operation): JsonObject[] {
    const out: { name: string; parameter: JsonObject }[] = [];
    for (const { name, description } of operation.inPath) {
      const parameter = { uniqueItems: true, type: "string", description, name, in: "path", required: true };
      out.push({ name, parameter: this.#once(parameter) });
    }
    for (const query of operation.query) out.push({ name: query.name, parameter: this.#query(query) });
    if (operation.isPretty) {
      const pretty = {
        uniqueItems: true,
        type: "string",
        description: PRETTY_TEXT,
        name: "pretty",
        in: "query",
      };
      out.push({ name: "pretty", parameter: this.#once(pretty) });
    }
    out.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
    return out.map(({ parameter }) => parameter);
  }

  #query(query: QueryParameter): JsonObject {
    const { name, type, from } = query;
    let parameter = this.#queries.get(`${from} ${name}`);
    if (parameter === undefined) {
      const description = this.#texts.textOf(query);
      parameter = this.#once({ uniqueItems: true, type, description, name, in: "query" });
      this.#queries.set(`${from} ${name}`, parameter);
    }
    return parameter;
  }

  #body(body: NonNullable<Operation["body"]>): JsonObject {
    this.#collector.reference(body.model);
    const schema = referenceTo(body.model, "v2");
    const parameter: JsonObject = { name: "body", in: "body" };
    if (body.required) parameter.required = true;
    parameter.schema = schema;
    return this.#once(parameter, body.model.startsWith("io.k8s.apimachinery"));
  }

  #once(parameter: JsonObject, isShared = !UNSHARED.has(parameter.name)): JsonObject {
    const text = objectJson(parameter);
    let reference = this.#references.get(text);
    if (reference === undefined) {
      reference = parameter;
      if (isShared) {
        const name = `${parameter.name}-${textHash(text)}`;
        this.shared[name] = parameter;
        reference = { $ref: `#/parameters/${name}` };
      }
      this.#references.set(text, reference);
    }
    return reference;
  }
}

/** FNV-1a over 32 bits, twice with different starts: a short name, not a safeguard. */
function textHash(text: string): string {
  let a = 0x811c9dc5;
  let b = 0x9747b28c;
  for (let i = 0; i < text.length; i++) {
    a = Math.imul(a ^ text.charCodeAt(i), 0x01000193);
    b = Math.imul(b ^ text.charCodeAt(i), 0x01000193);
  }
  return (a >>> 0).toString(36) + (b >>> 0).toString(36);
}
