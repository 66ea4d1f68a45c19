/**
 * Reads static manifests of admissionregistration.k8s.io/v1. They are defaulted and validated like API
 * writes, and have names that no stored object can have. They may refer only to each other, since they apply
 * before the store can be read.
 */
import {
  fieldOf,
  formatTime,
  hasField,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  textOf,
} from "@quorate/object";
import { DecodeError, type SchemaRegistry } from "@quorate/schema";

/** One document of a file. */
export interface ManifestDocument {
  readonly file: string;
  readonly content: unknown;
}

/** By kind, each in the order of the names. */
export type ManifestObjects = Readonly<Record<string, readonly KubernetesObject[]>>;

const GROUP = "admissionregistration.k8s.io";
const VERSION = "v1";
const API_VERSION = `${GROUP}/${VERSION}`;
const SUFFIX = ".static.k8s.io";

/** Throws an Error that names the file and what is wrong in it, where anything is. */
export function readManifests(
  schema: SchemaRegistry,
  kinds: readonly string[],
  documents: readonly ManifestDocument[],
  nowMs: number,
): ManifestObjects {
  const byName = new Map<string, { readonly file: string; readonly object: KubernetesObject }>();
  for (const { file, content } of documents) {
    try {
      for (const given of itemsOf(content, kinds)) {
        const object = readObject(schema, given, nowMs);
        const { name = "" } = object.metadata;
        const key = `${object.kind} ${name}`;
        const former = byName.get(key);
        if (former !== undefined) throw new Error(`${key} is in ${former.file} already`);
        byName.set(key, { file, object });
      }
    } catch (error) {
      throw new Error(`${file}: ${(error as Error).message}`);
    }
  }
  const policies = new Set(
    [...byName.values()].map(({ object }) => `${object.kind} ${object.metadata.name}`),
  );
  for (const { file, object } of byName.values()) {
    const missing = missingPolicy(object, policies);
    if (missing !== undefined) throw new Error(`${file}: ${object.metadata.name}: ${missing}`);
  }
  const sorted = [...byName.keys()].sort().map((key) => byName.get(key)!.object);
  return Object.fromEntries(kinds.map((kind) => [kind, sorted.filter((object) => object.kind === kind)]));
}

/** The objects in a document: itself, or those of a list. One that holds nothing but comments has none. */
function itemsOf(content: unknown, kinds: readonly string[]): JsonObject[] {
  if (content === null || content === undefined) return [];
  const { apiVersion = "", kind = "" } = content as JsonObject;
  const isOfUs = apiVersion === API_VERSION;
  if (isOfUs && kinds.includes(String(kind))) return [content as JsonObject];
  if (isOfUs && kinds.some((one) => kind === `${one}List`)) {
    const type = { apiVersion, kind: String(kind).slice(0, -"List".length) };
    return objectsIn(content, "items").map((item) => ({ ...type, ...item }));
  }
  if (apiVersion === "v1" && kind === "List") {
    return objectsIn(content, "items").flatMap((item) => itemsOf(item, kinds));
  }
  const expected = `expected ${kinds.join(" or ")} of ${API_VERSION}`;
  throw new Error(`${expected}, got kind "${kind}" of "${apiVersion}"`);
}

function readObject(schema: SchemaRegistry, given: JsonObject, nowMs: number): KubernetesObject {
  const { name } = (given.metadata ?? {}) as { name?: unknown };
  if (typeof name !== "string" || !name.endsWith(SUFFIX) || name === SUFFIX) {
    throw new Error(`metadata.name "${name ?? ""}" must end with "${SUFFIX}"`);
  }
  const resource = schema.findResourceOfKind(GROUP, VERSION, String(given.kind))!;
  const kind = schema.kindOf(resource);
  const now = formatTime(nowMs);
  const object = checked(() => kind.check(given));
  kind.applyDefaults(object, { now });
  const read = object as unknown as KubernetesObject;
  const problem = unsupported(read);
  if (problem !== undefined) throw new Error(`${name}: ${problem}`);
  // The suffix is forbidden for API objects; all other validation applies.
  const plain = { ...read, metadata: { ...read.metadata, name: name.slice(0, -SUFFIX.length) } };
  const context = {
    subresource: "",
    now,
    userName: "",
    userGroups: [],
    dryRun: false,
    gates: schema.gates,
    namespace: "",
  } as const;
  const errors = kind.strategy.validateCreate(plain, context);
  if (errors.length > 0) throw new Error(`${name}: ${errors.map(textOf).join(", ")}`);
  return read;
}

function checked(check: () => { object: JsonObject; unknownFields: readonly string[] }): JsonObject {
  try {
    const { object, unknownFields } = check();
    if (unknownFields.length === 0) return object;
    throw new Error(unknownFields.map((field) => `unknown field "${field}"`).join(", "));
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new Error(error.message);
  }
}

/** Fields that would need the store or the cluster network. */
function unsupported({ spec, ...object }: KubernetesObject): string | undefined {
  if (hasField(spec, "paramKind")) return "spec.paramKind is not supported in files";
  if (hasField(spec, "paramRef")) return "spec.paramRef is not supported in files";
  for (const webhook of objectsIn(object, "webhooks")) {
    const config = objectIn(webhook, "clientConfig");
    if (fieldOf(config, "service") === undefined) continue;
    return `webhook "${stringIn(webhook, "name")}": clientConfig.service is not supported in files, use url`;
  }
  return undefined;
}

function missingPolicy({ kind, spec }: KubernetesObject, known: ReadonlySet<string>): string | undefined {
  if (!kind.endsWith("Binding")) return undefined;
  const name = stringIn(spec, "policyName");
  if (known.has(`${kind.slice(0, -"Binding".length)} ${name}`)) return undefined;
  return `spec.policyName "${name}" names no policy of the same directory`;
}
