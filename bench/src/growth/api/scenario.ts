/** An input of the API's growth suites: the objects that it needs, and the request that is measured. */
import type { JsonObject } from "@quorate/object";

/** A request; a body that is no Buffer or string is sent as JSON. */
export interface Call {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  /** Sent by `bench-user`, who has only the roles that the scenario binds, instead of the admin. */
  readonly asUser?: boolean;
  /** In a set-up: sent only where a call before it was refused. */
  readonly isFallback?: boolean;
}

/** What a scenario sends at one size. */
export interface Plan {
  /** Sent before, in order, and not measured. What a POST creates is deleted behind the scenario's group. */
  readonly setUp?: readonly Call[];
  readonly call: Call;
  /** Sent while the response to `call`, a watch, is open. */
  readonly meanwhile?: readonly Call[];
}

/** One case. */
export interface Scenario {
  readonly name: string;
  /** Scenarios in a row with the same group have the same set-up, which is sent once. Default: the name. */
  readonly group?: string;
  /** The most items that make sense, where a limit other than those on bytes sets it. */
  readonly itemsMax?: number;
  /** `name` is for the objects that it stores; each group and size has its own. */
  plan(items: number, name: string): Plan;
}

/** Where namespaced objects go. */
export const NAMESPACE = "default";
/** The path of core resources there. */
export const CORE = `/api/v1/namespaces/${NAMESPACE}`;

const PATCH_TYPES = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml",
};

/** A POST. */
export function post(path: string, body: unknown): Call {
  return { method: "POST", path, body };
}

/** A PATCH of this type. */
export function patch(type: keyof typeof PATCH_TYPES, path: string, body: unknown): Call {
  return { method: "PATCH", path, body, headers: { "content-type": PATCH_TYPES[type] } };
}

/** The call as a dry run, so that it can be repeated on the same state. */
export function dryRun(call: Call): Call {
  return { ...call, path: `${call.path}${call.path.includes("?") ? "&" : "?"}dryRun=All` };
}

/** A list of `count` values. */
export function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** A map with the keys `k0`, `k1` and so on. */
export function mapOf(count: number, make: (index: number) => unknown, prefix = "k"): JsonObject {
  return Object.fromEntries(times(count, (index) => [`${prefix}${index}`, make(index)])) as JsonObject;
}

/** The bytes of a call's body. */
export function bodyOf({ body = "" }: Call): Buffer {
  if (Buffer.isBuffer(body)) return body;
  return Buffer.from(typeof body === "string" ? body : JSON.stringify(body));
}
