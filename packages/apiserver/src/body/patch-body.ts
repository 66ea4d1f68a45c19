/**
 * The body of a PATCH: JSON patch, merge patch or strategic merge patch, applied to an object in the version
 * of the request. A retried write applies it again.
 */

import { lookupTable } from "@quorate/base";
import {
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  badRequest,
  cloneJson,
  cloneObject,
  decodeJsonPatch,
  type GroupVersionKind,
  goJsonError,
  goValueText,
  invalid,
  invalidObject,
  isObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  NumberRangeError,
  objectIn,
  objectJson,
  parseSentJson,
  StatusError,
  stringIn,
  unsupportedMediaType,
  unsupportedPatchType,
} from "@quorate/object";
import { apiVersionOf } from "@quorate/schema";
import type { Api } from "../api.ts";
import type { Exchange } from "../exchange.ts";
import type { FieldValidation } from "../request/write-options.ts";
import { mediaName } from "./body-format.ts";
import { jsonText } from "./body-text.ts";
import { check, report, strictErrors, wholeFloatsOf, withDefaults } from "./decode-object.ts";
import { duplicateFields } from "./duplicate-fields.ts";
import { requireShallow } from "./json-depth.ts";
import { isVersionOf } from "./kind-versions.ts";

/** The patches that are applied here; server-side apply (`verbs/apply.ts`) is separate. */
export type PatchType = "json" | "merge" | "strategic";

const PATCH_TYPES: Readonly<Record<string, PatchType | "apply">> = lookupTable({
  "application/json-patch+json": "json",
  "application/merge-patch+json": "merge",
  "application/strategic-merge-patch+json": "strategic",
  "application/apply-patch+yaml": "apply",
});

/** The patch type of a Content-Type; `takesStrategic` is false for custom resources. Throws a 415. */
export function patchTypeOf(contentType: string | undefined, takesStrategic: boolean): PatchType | "apply" {
  const type = PATCH_TYPES[mediaName(contentType)];
  if (type !== undefined && (type !== "strategic" || takesStrategic)) return type;
  // Compat: kube-apiserver has no routes for custom resources, so their handler names the types.
  if (takesStrategic) throw unsupportedPatchType();
  throw unsupportedMediaType(Object.keys(PATCH_TYPES).filter((name) => PATCH_TYPES[name] !== "strategic"));
}

/** Parsed once, applied on every attempt of a write. */
export class PatchBody {
  readonly #api: Api;
  readonly #exchange: Exchange;
  readonly #kind: GroupVersionKind;
  readonly #type: PatchType;
  readonly #text: string;
  readonly #validation: FieldValidation;
  /** The field validation errors of the patch itself. */
  readonly #ownErrors: readonly string[];
  /** Whether managed fields may be changed in place. */
  readonly #changesOwnership: boolean;
  readonly #hasFloats: boolean;
  #unused: unknown;
  /** It is a strategic merge patch of nothing but `metadata` and `status`, as a kubelet's is. */
  readonly sparesSpec: boolean;

  /** Throws a 400 where `bytes` are not JSON. `kind` is that of the object that it is applied to. */
  constructor(
    api: Api,
    exchange: Exchange,
    patch: { readonly type: PatchType; readonly bytes: Buffer; readonly validation: FieldValidation },
    kind: GroupVersionKind,
  ) {
    this.#api = api;
    this.#exchange = exchange;
    this.#kind = kind;
    this.#type = patch.type;
    this.#text = jsonText(patch.bytes);
    this.#validation = patch.validation;
    const { members, hasFloats } = requireShallow(this.#text, api.limits);
    this.#hasFloats = hasFloats;
    this.#unused = this.#parse();
    requireShape(patch.type, this.#unused);
    if (patch.type === "json") decodeJsonPatch(this.#unused);
    this.#changesOwnership = patch.type === "json" || namesOwnership(this.#unused);
    this.sparesSpec =
      patch.type === "strategic" &&
      Object.keys(this.#unused as object).every((key) => key === "metadata" || key === "status");
    this.#ownErrors = this.#validation === "Ignore" ? [] : this.#errorsIn(this.#unused, members);
  }

  /**
   * A copy for `apply` to change; managed fields, often half of an object, are shared if the patch leaves
   * them alone.
   */
  copyOf(live: KubernetesObject): KubernetesObject {
    if (!this.#changesOwnership) return cloneObject(live);
    return cloneJson(live as unknown as JsonObject) as unknown as KubernetesObject;
  }

  /**
   * The patched object, checked and with defaults. `base` is decoded, in the version of the request; it is
   * changed.
   */
  apply(base: KubernetesObject): KubernetesObject {
    return this.decode(this.merge(base));
  }

  /** The first half of `apply`: the patched value, whatever it is. */
  merge(base: KubernetesObject): JsonValue {
    if (this.#hasFloats && this.#type !== "strategic") this.#rejectWholeFloats(base as unknown as JsonObject);
    return this.#patched(base as unknown as JsonObject);
  }

  /** Compat: JSON and merge patches keep the text of a number, so `1.0` is no integer. */
  #rejectWholeFloats(base: JsonObject): void {
    const patch = wholeFloatsOf(this.#api, this.#text, this.#kind);
    if (patch === undefined) return;
    const patched = this.#patched(cloneJson(base));
    const operations = this.#type === "json" ? decodeJsonPatch(patch) : undefined;
    // The real patch has passed its tests, in which `1.0` equals `1`.
    const changes = operations?.filter(({ op }) => op !== "test");
    const marked = changes
      ? applyJsonPatch(cloneJson(base), changes)
      : applyMergePatch(cloneJson(base), patch);
    if (isObject(marked)) check(this.#api, marked, this.#kind, (message) => this.#reject(patched, message));
  }

  /** The second half of `apply`. `spec` is a checked one that was left out of the base. */
  decode(patched: JsonValue, spec?: JsonObject): KubernetesObject {
    const { kind } = this.#kind;
    if (typeof patched !== "object" || patched === null || Array.isArray(patched)) {
      throw this.#reject(patched, `the patched value is not a ${kind}`);
    }
    const apiVersion = apiVersionOf(this.#kind.group, this.#kind.version);
    if (patched.kind !== kind || patched.apiVersion !== apiVersion) {
      if (!this.#isTypeIgnored(patched)) {
        const isCustom = this.#api.schema.kindOf(this.#kind).versions !== undefined;
        if (
          isCustom &&
          patched.apiVersion === apiVersion &&
          typeof patched.kind === "string" &&
          patched.kind
        ) {
          const error = invalid("kind", patched.kind, `must be ${kind}`);
          throw invalidObject(this.#kind, stringIn(patched.metadata, "name"), [error]);
        }
        throw this.#reject(patched, `a patch can't change kind and apiVersion of a ${kind} of ${apiVersion}`);
      }
      Object.assign(patched, { kind, apiVersion });
    }
    const checked = check(this.#api, patched, this.#kind, (message, error) =>
      this.#reject(patched, this.#type === "strategic" ? error.restoreMessage : message),
    );
    const errors = [...this.#ownErrors, ...strictErrors(checked.unknownFields, [])];
    if (errors.length > 0) {
      const reject = (all: string) => this.#reject(patched, `strict decoding error: ${all}`);
      report(this.#exchange, errors, this.#validation, reject);
    }
    if (spec !== undefined) checked.object.spec = spec;
    return withDefaults(this.#api, checked.object, this.#kind);
  }

  /**
   * Compat: the result of a strategic patch is read as the endpoint's kind whatever it says; Ansible sends
   * `kind: Deployment` to `/scale`. Other patches may remove a built-in kind, or name another version.
   */
  #isTypeIgnored({ kind, apiVersion }: JsonObject): boolean {
    if (this.#type === "strategic") return true;
    const { schema } = this.#api;
    if (schema.kindOf(this.#kind).versions !== undefined || (kind && kind !== this.#kind.kind)) return false;
    if (!apiVersion) throw badRequest("a patch can't remove apiVersion");
    return typeof apiVersion === "string" && isVersionOf(schema, this.#kind, apiVersion);
  }

  #patched(base: JsonObject): JsonValue {
    const patch = this.#unused ?? this.#parse();
    this.#unused = undefined;
    if (this.#type === "json") return applyJsonPatch(base, decodeJsonPatch(patch));
    if (this.#type === "merge") return applyMergePatch(base, patch);
    return this.#merged(base, patch);
  }

  /** Deviation: a client error that kube-apiserver reports as a 500 without a reason is a 400 here. */
  #merged(base: JsonObject, patch: unknown): JsonValue {
    const { patchSchema } = this.#api.schema.kindOf(this.#kind);
    if (patchSchema === undefined) throw unsupportedPatchType();
    try {
      return applyStrategicMergePatch(base, patch, patchSchema);
    } catch (error) {
      if (error instanceof StatusError && error.status.code === 500) throw badRequest(error.message);
      throw error;
    }
  }

  #parse(): unknown {
    try {
      // Go sends `null` for a map or a list that stayed nil.
      const empty = this.#type === "json" ? [] : this.#type === "strategic" ? {} : null;
      return parseSentJson(this.#text, this.#hasFloats) ?? empty;
    } catch (error) {
      if (error instanceof NumberRangeError) throw badRequest(`error decoding patch: ${error.message}`);
      if (this.#type === "merge") throw badRequest("invalid JSON patch");
      const why = goJsonError(this.#text);
      throw badRequest(this.#type === "strategic" ? why : `error decoding patch: ${why}`);
    }
  }

  #errorsIn(patch: unknown, members: number): readonly string[] {
    const duplicates = strictErrors([], duplicateFields(this.#text, patch, members));
    if (this.#type !== "json") return duplicates;
    return [...strictErrors(unknownMembers(patch), []), ...duplicates].map((text) => `json patch ${text}`);
  }

  /** For a strategic patch kube-apiserver's message shows the patch, for the others the patched object. */
  #reject(patched: unknown, why: string): StatusError {
    const shown = this.#type === "strategic" ? goValueText(this.#parse()) : objectJson(patched);
    return invalidObject({ group: "", kind: "" }, "", [invalid("patch", shown, why)]);
  }
}

/** Whether a patch mentions managedFields, even in a directive. */
function namesOwnership(patch: unknown): boolean {
  return Object.keys(objectIn(patch, "metadata")).some((key) => key.endsWith("managedFields"));
}

const MEMBERS: ReadonlySet<string> = new Set(["op", "path", "from", "value"]);

/** The unknown members of a JSON patch's operations. */
function unknownMembers(operations: unknown): string[] {
  return (operations as (object | null)[]).flatMap((operation, index) =>
    Object.keys(operation ?? {})
      .filter((name) => !MEMBERS.has(name))
      .map((name) => `[${index}].${name}`),
  );
}

/** A JSON patch is a list, the others are objects. */
function requireShape(type: PatchType, patch: unknown): void {
  const isList = Array.isArray(patch);
  if (type === "json" ? isList : !isList && typeof patch === "object" && patch !== null) return;
  const given = isList ? "array" : patch === null ? "null" : typeof patch;
  const wanted = type === "json" ? "[]handlers.jsonPatchOp" : "map[string]interface {}";
  throw badRequest(`error decoding patch: json: cannot unmarshal ${given} into Go value of type ${wanted}`);
}
