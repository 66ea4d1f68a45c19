/**
 * Webhook requests and responses: admission.k8s.io AdmissionReview, v1 and v1beta1. A response is fully
 * validated before it is used.
 */
import {
  isObject,
  type JsonObject,
  type JsonValue,
  objectJson,
  parseSentJson,
  type Status,
} from "@quorate/object";
import type { ReviewVersion } from "./admission-webhook.ts";

const GROUP = "admission.k8s.io";
const KIND = "AdmissionReview";

/** A webhook's response. */
export interface ReviewResponse {
  readonly isAllowed: boolean;
  readonly status: Partial<Status> | undefined;
  /** A JSON patch as text; "" where there is none. */
  readonly patch: string;
  readonly patchType: string;
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
}

/** Why a response can't be read: `call` as no response at all, `content` as one that is wrong. */
export class ReviewError extends Error {
  readonly part: "call" | "content";

  constructor(part: "call" | "content", message: string) {
    super(message);
    this.part = part;
  }
}

/** The strings of the objects are JSON, "" where there is none. */
export interface ReviewContent {
  readonly version: ReviewVersion;
  readonly uid: string;
  readonly request: JsonObject;
  readonly object: string;
  readonly oldObject: string;
}

/** The body to send. */
export function reviewText({ version, uid, request, object, oldObject }: ReviewContent): string {
  const head = objectJson({ uid, ...request }).slice(0, -1);
  const objects = `,"object":${object || "null"},"oldObject":${oldObject || "null"}`;
  return `{"kind":"${KIND}","apiVersion":"${GROUP}/${version}","request":${head}${objects}}}`;
}

/** Throws ReviewError, in kube-apiserver's words. `mutates`: whether the webhook may send a patch. */
export function readReview(
  text: string,
  version: ReviewVersion,
  uid: string,
  mutates: boolean,
): ReviewResponse {
  const review = parse(text);
  const apiVersion = review.apiVersion ?? "";
  const kind = review.kind ?? "";
  requireKind(String(apiVersion), String(kind), version);
  const given = fieldIn(review, "response", "AdmissionReview.response", isObject, "v1.AdmissionResponse");
  if (given === undefined) throw new ReviewError("content", "webhook response was absent");
  const status = readStatus(given);
  const result = readResponse(given);
  if (version === "v1") requireRight(result, { uid, apiVersion, kind, mutates, given });
  const patch = mutates ? result.patch : "";
  const patchType = version === "v1" ? result.patchType : "JSONPatch";
  return { ...result, patch, patchType, status };
}

/** Compat: what is no JSON at all counts as a string. */
function parse(text: string): JsonObject {
  let value: unknown;
  try {
    value = parseSentJson(text.replace(/^\ufeff/, ""));
  } catch {
    if (/^\s*[[{]/.test(text)) {
      throw new ReviewError(
        "call",
        "couldn't get version/kind; json parse error: unexpected end of JSON input",
      );
    }
    value = text;
  }
  if (isObject(value)) return value;
  const type = Array.isArray(value) ? "array" : value === null ? "null" : typeof value;
  const field = (name: string, key: string) => `${name} string "json:\\"${key},omitempty\\""`;
  const shape = `struct { ${field("APIVersion", "apiVersion")}; ${field("Kind", "kind")} }`;
  const why = `json: cannot unmarshal ${type} into Go value of type ${shape}`;
  throw new ReviewError("call", `couldn't get version/kind; json parse error: ${why}`);
}

/** A response without a kind is assumed to have the request's. */
function requireKind(apiVersion: string, kind: string, version: ReviewVersion): void {
  if (apiVersion === "" || kind === "" || (apiVersion === `${GROUP}/${version}` && kind === KIND)) return;
  const given = `${apiVersion.slice(apiVersion.lastIndexOf("/") + 1)}.${kind}`;
  const why = `converting (${given}) to (${version}.${KIND}): unknown conversion`;
  throw new ReviewError("call", why);
}

interface Response extends Omit<ReviewResponse, "status"> {
  readonly uid: string;
}

function readResponse(given: JsonObject): Response {
  const at = (name: string) => `AdmissionResponse.response.${name}`;
  const text = (name: string) => fieldIn(given, name, at(name), isText, "string") ?? "";
  const warnings = fieldIn(given, "warnings", at("warnings"), isTexts, "string") ?? [];
  const annotations = fieldIn(given, "auditAnnotations", at("auditAnnotations"), isTextMap, "string") ?? {};
  return {
    uid: text("uid"),
    isAllowed: fieldIn(given, "allowed", at("allowed"), isFlag, "bool") ?? false,
    patch: isBytes(given.patch) ? Buffer.from(given.patch).toString("utf8") : fromBase64(text("patch")),
    patchType: text("patchType"),
    warnings: warnings.map((warning) => warning ?? ""),
    auditAnnotations: Object.fromEntries(Object.entries(annotations).map(([key, one]) => [key, one ?? ""])),
  };
}

/** The Status of a rejection. */
function readStatus(response: JsonObject): Partial<Status> | undefined {
  const status = fieldIn(response, "status", "AdmissionResponse.response.status", isObject, "v1.Status");
  if (status === undefined) return undefined;
  const at = (name: string) => `Status.response.status.${name}`;
  for (const name of ["status", "message", "reason"]) fieldIn(status, name, at(name), isText, "string");
  fieldIn(status, "code", at("code"), isInteger, "int32");
  const details = fieldIn(status, "details", at("details"), isObject, "v1.StatusDetails");
  if (details) checkDetails(details);
  return status as Partial<Status>;
}

/** They are passed on to the client, also in protobuf. */
function checkDetails(details: JsonObject): void {
  const at = (name: string) => `StatusDetails.response.status.details.${name}`;
  for (const name of ["name", "group", "kind", "uid"]) fieldIn(details, name, at(name), isText, "string");
  fieldIn(details, "retryAfterSeconds", at("retryAfterSeconds"), isInteger, "int32");
  for (const cause of fieldIn(details, "causes", at("causes"), isObjects, "v1.StatusCause") ?? []) {
    for (const name of ["reason", "message", "field"])
      fieldIn(cause ?? {}, name, `StatusCause.response.status.details.causes.${name}`, isText, "string");
  }
}

function isObjects(value: unknown): value is (JsonObject | null)[] {
  return Array.isArray(value) && value.every((item) => item === null || isObject(item));
}

interface Wanted {
  readonly uid: string;
  readonly apiVersion: unknown;
  readonly kind: unknown;
  readonly mutates: boolean;
  readonly given: JsonObject;
}

/** Compat: v1beta1 was never so strict. */
function requireRight(result: Response, { uid, apiVersion, kind, mutates, given }: Wanted): void {
  const fail = (why: string): never => {
    throw new ReviewError("content", why);
  };
  if (result.uid !== uid) fail(`expected response.uid="${uid}", got "${result.uid}"`);
  const gvk = `${apiVersion}, Kind=${kind}`;
  if (gvk !== `${GROUP}/v1, Kind=${KIND}`) {
    fail(`expected webhook response of ${GROUP}/v1, Kind=${KIND}, got ${apiVersion || "/"}, Kind=${kind}`);
  }
  const hasPatch = result.patch !== "";
  const hasType = given.patchType !== undefined && given.patchType !== null;
  if (!mutates && hasPatch) fail("validating webhook may not return response.patch");
  if (!mutates && hasType) fail("validating webhook may not return response.patchType");
  if (hasPatch && !hasType) fail("webhook returned response.patch but not response.patchType");
  if (!hasPatch && hasType) fail("webhook returned response.patchType but not response.patch");
  if (hasType && result.patchType === "") fail('webhook returned invalid response.patchType of ""');
}

/** null counts as absent, as Go's decoder has it. */
function fieldIn<Value extends JsonValue>(
  holder: JsonObject,
  name: string,
  path: string,
  is: (value: unknown) => value is Value,
  type: string,
): Value | undefined {
  const value = holder[name] ?? undefined;
  if (value === undefined || is(value)) return value;
  const given = Array.isArray(value) ? "array" : typeof value;
  const why = `json: cannot unmarshal ${given} into Go struct field ${path} of type ${type}`;
  throw new ReviewError("call", why);
}

const isText = (value: unknown): value is string => typeof value === "string";
const isInteger = (value: unknown): value is number => Number.isInteger(value);
const isFlag = (value: unknown): value is boolean => typeof value === "boolean";
/** Compat: Go reads bytes from base64 or from a list of numbers, which is what kube-rs sends. */
const isBytes = (value: unknown): value is number[] =>
  Array.isArray(value) && value.every((item) => isInteger(item) && item >= 0 && item <= 0xff);
/** Compat: Go reads a null in a list or map of strings as "". */
const isTextOrNull = (value: unknown) => value === null || isText(value);
const isTexts = (value: unknown): value is (string | null)[] =>
  Array.isArray(value) && value.every(isTextOrNull);
const isTextMap = (value: unknown): value is Record<string, string | null> =>
  isObject(value) && Object.values(value).every(isTextOrNull);

/** A repeated group of four characters would overflow the stack on a large patch. */
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

function fromBase64(text: string): string {
  const plain = text.replace(/[\r\n]/g, "");
  if (plain.length % 4 === 0 && BASE64.test(plain)) return Buffer.from(plain, "base64").toString("utf8");
  const at = Math.max(0, plain.search(/[^A-Za-z0-9+/]/));
  throw new ReviewError("call", `illegal base64 data at input byte ${at}`);
}
