/**
 * Decodes a request body to the endpoint's kind: parse, kind and version, types, unknown and duplicate fields
 * (fieldValidation), defaults, conversion to the storage version. The messages are those of kube-apiserver's
 * decoder.
 */
import { hasCode } from "@quorate/base";
import {
  type ConvertedYaml,
  LARGE_YAML_BYTES,
  type ParsedYaml,
  parseYaml,
  yamlToJson,
} from "@quorate/codec/yaml";
import {
  badRequest,
  errorTexts,
  formatTime,
  type GroupVersionKind,
  goJson,
  goJsonError,
  invalid,
  invalidObject,
  isObject,
  type JsonObject,
  type KubernetesObject,
  NumberRangeError,
  parseJson,
  parseSentJson,
  parseWholeFloats,
  rememberSentRawExtensions,
  type StatusError,
  stringIn,
} from "@quorate/object";
import {
  apiVersionOf,
  DecodeError,
  decodeProtobuf,
  isProtobuf,
  parseApiVersion,
  type ResourceTable,
  unwrapProtobuf,
  wrapProtobuf,
} from "@quorate/schema";
import type { Api } from "../api.ts";
import type { Exchange } from "../exchange.ts";
import type { FieldValidation } from "../request/write-options.ts";
import type { Encoding } from "../response/media-type.ts";
import { jsonText, yamlText } from "./body-text.ts";
import { duplicateFields } from "./duplicate-fields.ts";
import { requireShallow } from "./json-depth.ts";

/** Bound: characters of a body that an error message shows. */
const SHOWN_CHARACTERS_MAX = 30;

/** The kind that an endpoint accepts; clients may also send an older version that differs only in name. */
export interface AcceptedKind extends GroupVersionKind {
  readonly olderVersions?: readonly string[];
}

/** A body as plain JSON, not yet checked against a type. */
export interface ParsedBody {
  readonly value: JsonObject;
  /** What it was parsed from, where that is JSON. */
  readonly json?: string;
  /** Whether `json` has a number with a fraction or an exponent. */
  readonly hasFloats?: boolean;
  /** Paths of duplicate keys, if they were searched for. */
  readonly duplicates: readonly string[];
  /** The YAML parser's message about duplicate keys. */
  readonly repeated?: string | undefined;
}

/** A request body that is ready to be parsed without holding up other requests. */
export interface Body {
  readonly bytes: Buffer;
  readonly encoding: Encoding;
  /** Set for large YAML. */
  readonly converted?: ConvertedYaml;
}

/** Converts large YAML in a worker thread; rejects with a 400 if it is invalid. */
export function prepareBody(bytes: Buffer, encoding: Encoding): Body | Promise<Body> {
  if (encoding !== "yaml" || bytes.length < LARGE_YAML_BYTES) return { bytes, encoding };
  return yamlToJson(yamlText(bytes)).then((converted) => ({ bytes, encoding, converted }));
}

/** Parses JSON or YAML to an object; `what` is the kind in messages. */
export function parseBody(
  api: Api,
  { bytes, encoding, converted }: Body,
  what: string,
  validation: FieldValidation,
): ParsedBody {
  const text = encoding === "yaml" ? yamlText(bytes) : jsonText(bytes);
  if (encoding === "yaml") {
    const yaml = converted ? parseConverted(api, converted) : parseYaml(text);
    const value = requireObject(yaml.value, text, what);
    return { value, duplicates: [], repeated: validation === "Ignore" ? undefined : yaml.repeated };
  }
  const { members, hasFloats } = requireShallow(text, api.limits);
  let value: unknown;
  try {
    value = parseSentJson(text, hasFloats);
  } catch (error) {
    if (error instanceof NumberRangeError) throw badRequest(error.message);
    throw unrecognized(what, text, `json parse error: ${goJsonError(text)}`);
  }
  const object = requireObject(value, text, what);
  return {
    value: object,
    json: text,
    hasFloats,
    duplicates: validation === "Ignore" ? [] : duplicateFields(text, object, members),
  };
}

/** The value of large YAML. Throws a 400 or 413 as for the same in JSON. */
export function parseConverted(api: Api, { text, repeated }: ConvertedYaml): ParsedYaml {
  requireShallow(text, api.limits);
  return { value: parseJson(text), repeated };
}

function requireObject(value: unknown, text: string, what: string): JsonObject {
  if (value === null || value === undefined) return {};
  if (typeof value === "object" && !Array.isArray(value)) return value as JsonObject;
  const type = Array.isArray(value) ? "array" : typeof value;
  const shape =
    'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';
  throw unrecognized(
    what,
    text,
    `json parse error: json: cannot unmarshal ${type} into Go value of type ${shape}`,
  );
}

function unrecognized(what: string, text: string, why: string): StatusError {
  const head = `the object provided is unrecognized (must be of type ${what})`;
  return badRequest(`${head}: couldn't get version/kind; ${why} (${summary(text)})`);
}

/** Compat: what does not begin like an object is shown in hex. */
function summary(text: string): string {
  if (text === "") return "<empty>";
  const isLong = text.length > SHOWN_CHARACTERS_MAX;
  const part = text.slice(0, SHOWN_CHARACTERS_MAX);
  return `${text.startsWith("{") ? part : Buffer.from(part).toString("hex")}${isLong ? " ..." : ""}`;
}

/**
 * Returns the checked and defaulted object in the request's version; `kind` is what the endpoint accepts.
 * Unknown and duplicate fields become warnings, or a 400 with fieldValidation=Strict.
 */
export async function decodeObject(
  api: Api,
  exchange: Exchange,
  body: Body,
  kind: AcceptedKind,
  validation: FieldValidation,
): Promise<KubernetesObject> {
  const { pacer } = exchange;
  if (body.encoding === "protobuf") {
    const object = decodeBinary(api, body.bytes, kind);
    if (pacer.isLarge) await pacer.pause();
    return withDefaults(api, object, kind);
  }
  const { value, json, hasFloats, duplicates, repeated } = parseBody(api, body, kind.kind, validation);
  requireKind(api, value, kind);
  if (pacer.isLarge) await pacer.pause();
  const reject = (message: string) => unhandled(kind, kind, message);
  const { object, unknownFields } = check(api, value, kind, reject);
  const withFloats = hasFloats ? wholeFloatsOf(api, json!, kind) : undefined;
  if (withFloats !== undefined) check(api, withFloats as JsonObject, kind, reject);
  if (json !== undefined) rememberSentRawExtensions(object, json);
  const found = strictErrors(unknownFields, duplicates);
  const errors = repeated === undefined ? found : [repeated, ...found];
  if (errors.length > 0) {
    report(exchange, errors, validation, (all) => unhandled(kind, kind, `strict decoding error: ${all}`));
  }
  if (pacer.isLarge) await pacer.pause();
  return withDefaults(api, object, kind);
}

/** `parseWholeFloats` for a second `check`; undefined for custom resources, which allow them. */
export function wholeFloatsOf(api: Api, json: string, kind: GroupVersionKind): unknown {
  return api.schema.kindOf(kind).versions === undefined ? parseWholeFloats(json) : undefined;
}

/** Checks a value against the type of a kind; `reject` builds the error from the decoder's message. */
export function check(
  api: Api,
  value: JsonObject,
  kind: GroupVersionKind,
  reject: (message: string, error: DecodeError) => Error,
  isApplied = false,
): { object: JsonObject; unknownFields: readonly string[] } {
  const served = api.schema.kindOf(kind);
  // Compat: a custom resource loses the empty list when it is decoded, and so keeps its managed fields.
  if (served.versions === undefined) keepReset(value);
  try {
    return served.check(value, isApplied);
  } catch (error) {
    if (error instanceof DecodeError) throw reject(error.message, error);
    throw error;
  }
}

/** An empty managedFields list requests a reset, like a list with one empty entry; encoding would drop it. */
function keepReset({ metadata }: JsonObject): void {
  if (!isObject(metadata)) return;
  const { managedFields } = metadata;
  if (Array.isArray(managedFields) && managedFields.length === 0) metadata.managedFields = [{}];
}

/** The field validation errors, with kube-apiserver's messages, unknown fields first. */
export function strictErrors(
  unknownFields: readonly string[],
  duplicates: readonly string[],
): readonly string[] {
  if (unknownFields.length === 0 && duplicates.length === 0) return unknownFields;
  return [
    ...errorTexts(unknownFields, (field) => `unknown field ${goJson(field)}`),
    ...errorTexts(duplicates, (field) => `duplicate field ${goJson(field)}`),
  ];
}

/** Warns, ignores or throws, according to fieldValidation. */
export function report(
  exchange: Exchange,
  errors: readonly string[],
  validation: FieldValidation,
  reject: (all: string) => Error,
): void {
  if (validation === "Strict") throw reject(errors.join(", "));
  if (validation !== "Warn") return;
  for (const problem of errors) for (const line of linesOf(problem)) exchange.warn(line);
}

/** The YAML parser reports a list below a heading: each line becomes a warning. */
function linesOf(problem: string): readonly string[] {
  if (!problem.includes("\n")) return [problem];
  return problem.split("\n  ").slice(1);
}

/** Fills in defaults, in place; `object` has been checked. */
export function withDefaults(api: Api, object: JsonObject, kind: GroupVersionKind): KubernetesObject {
  api.schema.kindOf(kind).applyDefaults(object, { now: formatTime(api.clock.wallMs()) });
  return object as unknown as KubernetesObject;
}

/** Converts the object to the storage version; returns it unchanged if it already is. */
export function toStorage(api: Api, object: KubernetesObject, resource: ResourceTable): KubernetesObject {
  const { storage } = resource;
  if (storage.version === resource.version && storage.group === resource.group) return object;
  return api.schema.kindOf(resource).toStorage(object);
}

/** The kind of the body must be the endpoint's; a body without one is assumed to be of that kind. */
function requireKind(api: Api, value: JsonObject, kind: AcceptedKind): void {
  const apiVersion = apiVersionOf(kind.group, kind.version);
  const givenKind = value.kind ?? "";
  const givenVersion = value.apiVersion ?? "";
  if (typeof givenKind !== "string" || typeof givenVersion !== "string") {
    throw badRequest("Object 'Kind' and 'apiVersion' must be strings");
  }
  if (givenKind === "") value.kind = kind.kind;
  if (givenVersion === "" || givenVersion === `${kind.group}/${kind.version}` || isOlder(givenVersion, kind))
    value.apiVersion = apiVersion;
  if (value.kind === kind.kind && value.apiVersion === apiVersion) return;
  throw wrongKind(api, value, kind);
}

function isOlder(apiVersion: string, { group, olderVersions = [] }: AcceptedKind): boolean {
  return olderVersions.some((version) => apiVersionOf(group, version) === apiVersion);
}

function wrongKind(api: Api, value: JsonObject, kind: GroupVersionKind): StatusError {
  const [givenKind, givenVersion] = [String(value.kind), String(value.apiVersion)];
  const given = parseApiVersion(givenVersion);
  if (given === undefined) return badRequest(`unexpected GroupVersion string: ${givenVersion}`);
  const body = { ...given, kind: givenKind };
  const names = { kind: givenKind, version: given.version };
  const expected = apiVersionOf(kind.group, kind.version);
  const isCustom = api.schema.kindOf(kind).versions !== undefined;
  if (isCustom && givenVersion === expected) {
    const name = stringIn(value.metadata, "name");
    return invalidObject(body, name, [invalid("kind", givenKind, `must be ${kind.kind}`)]);
  }
  if (!isCustom && api.schema.findKind(body.group, body.version, body.kind) === undefined) {
    const quoted = `no kind ${goJson(givenKind)} is registered for version ${goJson(givenVersion)} in scheme`;
    return unhandled(names, kind, `${quoted} "pkg/runtime/scheme.go:111"`);
  }
  if (isCustom || givenKind === kind.kind) {
    return badRequest(
      `the API version in the data (${givenVersion}) does not match the expected API version (${expected})`,
    );
  }
  const from = `${given.version}.${givenKind}`;
  const to = `${kind.group === "" ? "core" : kind.group.split(".")[0]}.${kind.kind}`;
  return unhandled(names, kind, `converting (${from}) to (${to}): unknown conversion`);
}

function unhandled(
  given: { readonly kind: string; readonly version: string },
  wanted: GroupVersionKind,
  why: string,
): StatusError {
  const version = goJson(given.version);
  return badRequest(`${given.kind} in version ${version} cannot be handled as a ${wanted.kind}: ${why}`);
}

function decodeBinary(api: Api, bytes: Buffer, kind: AcceptedKind): JsonObject {
  try {
    if (bytes.length === 0 || !isProtobuf(bytes)) {
      const why = "provided data does not appear to be a protobuf message";
      throw badRequest(`the object provided is unrecognized (must be of type ${kind.kind}): ${why}`);
    }
    const head = unwrapProtobuf(bytes);
    const given = { kind: head.kind || kind.kind, apiVersion: head.apiVersion };
    const expected = apiVersionOf(kind.group, kind.version);
    if (given.apiVersion === "" || isOlder(given.apiVersion, kind)) given.apiVersion = expected;
    if (given.kind !== kind.kind || given.apiVersion !== expected) {
      throw wrongKind(api, given, kind);
    }
    const isOld = isOlder(head.apiVersion, kind);
    return decodeProtobuf(
      api.schema,
      isOld ? wrapProtobuf(kind, head.message) : bytes,
      kind,
      api.limits.listedObjectsMax,
    );
  } catch (error) {
    if (hasCode(error, "BadProtobuf", "BadValue")) throw unhandled(kind, kind, error.message);
    throw error;
  }
}
