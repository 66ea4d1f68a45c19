/**
 * JSON Patch (RFC 6902) as kube-apiserver applies it: negative array indexes count from the end, `replace` of
 * an absent key adds it, at most 10,000 operations, at most 3 MiB of copied data. A patch that can't be
 * decoded is a 400, one that can't be applied a 422; nothing of a failed patch is kept.
 */

import { isDeeperThan, JSON_DEPTH_MAX } from "../json-depth.ts";
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { objectJson } from "../object-json.ts";
import { parseJson } from "../parse-json.ts";
import { setOwn } from "../set-own.ts";
import { badRequest, entityTooLarge, unprocessable } from "../statuses.ts";
import { isObject, jsonEqual } from "./json-equal.ts";

/** Bound: operations of one patch. */
export const JSON_PATCH_OPERATIONS_MAX = 10_000;
/** Bound: bytes that all `copy` operations of one patch may add. */
export const JSON_PATCH_COPY_BYTES_MAX = 3 * 1024 * 1024;

/** Bound: list items that all insertions and removals of one patch may shift. */
const SHIFTED_ITEMS_MAX = 200_000_000;

/** `Number` alone would read an empty part of a path as 0. */
const INDEX = /^[-+]?[0-9]+$/;

export interface JsonPatchOperation {
  readonly op: string;
  readonly path: string;
  readonly from?: string;
  /** undefined where the operation carries none. */
  readonly value?: JsonValue;
}

/** Checks a decoded body; throws the 400 or 413 that kube-apiserver returns. */
export function decodeJsonPatch(body: unknown): JsonPatchOperation[] {
  if (!Array.isArray(body))
    throw badRequest("error decoding patch: a JSON patch must be an array of operations");
  if (body.length > JSON_PATCH_OPERATIONS_MAX) {
    const max = JSON_PATCH_OPERATIONS_MAX;
    throw entityTooLarge(`The allowed maximum operations in a JSON patch is ${max}, got ${body.length}`);
  }
  return body.map((item, index) => {
    if (item === null) return {} as JsonPatchOperation;
    if (!isObject(item)) throw badRequest(`error decoding patch: operation ${index} must be an object`);
    for (const key of ["op", "path", "from"]) {
      const value = item[key];
      if (value !== undefined && value !== null && typeof value !== "string") {
        throw badRequest(`error decoding patch: field ${key} of operation ${index} must be a string`);
      }
    }
    return item as unknown as JsonPatchOperation;
  });
}

type Container = JsonObject | JsonValue[];

/** Why a patch could not be applied, with kube-apiserver's message. */
export class PatchFailure extends Error {
  /** Whether a `test` operation found another value. */
  readonly isTest: boolean;

  constructor(message: string, isTest = false) {
    super(message);
    this.isTest = isTest;
  }
}

/** As `runJsonPatch` for a client's patch: throws the 422 that it gets. */
export function applyJsonPatch(document: JsonValue, operations: readonly JsonPatchOperation[]): JsonValue {
  try {
    return runJsonPatch(document, operations);
  } catch (error) {
    if (error instanceof PatchFailure) throw unprocessable(error.message);
    throw error;
  }
}

/**
 * Applies the operations in order to `document`, which is changed and must not be used after a failure.
 * Throws PatchFailure.
 */
export function runJsonPatch(document: JsonValue, operations: readonly JsonPatchOperation[]): JsonValue {
  return new Application(document).run(operations);
}

class Application {
  #document: JsonValue;
  #copiedBytes = 0;
  #shiftedItems = 0;
  #hasMovedDeeper = false;

  constructor(document: JsonValue) {
    this.#document = document;
  }

  run(operations: readonly JsonPatchOperation[]): JsonValue {
    for (const operation of operations) this.#apply(operation);
    // Once for all moves: one costs nothing, however large its value is.
    if (this.#hasMovedDeeper) requireShallow(this.#document, "");
    return this.#document;
  }

  #apply({ op, path, from, value }: JsonPatchOperation): void {
    if (typeof path !== "string")
      throw new PatchFailure(`${op} operation failed to decode path: missing value`);
    if (op === "add" || op === "replace") requireShallow(value, path);
    if (op === "add") this.#add(op, path, value ?? null);
    else if (op === "replace") this.#replace(path, value ?? null);
    else if (op === "test") this.#test(path, value ?? null);
    else if (op === "remove") {
      const { container, key } = this.#find(op, path);
      this.#remove(container, key, op, path);
    } else if (op === "move" || op === "copy") {
      if (typeof from !== "string") {
        throw new PatchFailure(`${op} operation failed to decode from: missing value`);
      }
      this.#transfer(op, from, path);
    } else throw new PatchFailure(`Unexpected kind: ${op ?? "unknown"}`);
  }

  #add(op: string, path: string, value: JsonValue): void {
    const { container, key } = this.#find(op, path);
    if (!Array.isArray(container)) setOwn(container, key, value);
    else if (key === "-") container.push(value);
    else
      container.splice(this.#shiftFrom(container, arrayIndex(key, container.length + 1, op, path)), 0, value);
  }

  #remove(container: Container, key: string, op: string, path: string): void {
    if (Array.isArray(container)) {
      container.splice(this.#shiftFrom(container, arrayIndex(key, container.length, op, path)), 1);
    } else if (Object.hasOwn(container, key)) delete container[key];
    else {
      const why = `Unable to remove nonexistent key: ${key}: missing value`;
      throw new PatchFailure(`error in ${op} for path: '${path}': ${why}`);
    }
  }

  /** Counts the items after `index`, and returns it. */
  #shiftFrom(list: readonly JsonValue[], index: number): number {
    this.#shiftedItems += list.length - index;
    if (this.#shiftedItems <= SHIFTED_ITEMS_MAX) return index;
    const fix = "replace the list as a whole";
    throw new PatchFailure(`the operations shift more than ${SHIFTED_ITEMS_MAX} list items: ${fix}`);
  }

  #replace(path: string, value: JsonValue): void {
    if (path === "") {
      if (typeof value !== "object" || value === null) {
        throw new PatchFailure("replace operation value must be object or array");
      }
      this.#document = value;
      return;
    }
    const { container, key } = this.#find("replace", path);
    if (Array.isArray(container)) container[arrayIndex(key, container.length, "replace", path)] = value;
    else setOwn(container, key, value);
  }

  #test(path: string, value: JsonValue): void {
    const actual = path === "" ? this.#document : this.#read("test", path);
    if (!jsonEqual(actual ?? null, value))
      throw new PatchFailure(`testing value ${path} failed: test failed`, true);
  }

  #transfer(op: "move" | "copy", from: string, path: string): void {
    const value = this.#read(op, from) ?? null;
    if (op === "copy") {
      requireShallow(value, path);
      const text = objectJson(value);
      this.#copiedBytes += text.length;
      if (this.#copiedBytes > JSON_PATCH_COPY_BYTES_MAX) {
        throw new PatchFailure(
          "Unable to complete the copy, the accumulated size increase of copy is " +
            `${this.#copiedBytes}, exceeding the limit ${JSON_PATCH_COPY_BYTES_MAX}`,
        );
      }
      this.#add(op, path, parseJson(text) as JsonValue);
      return;
    }
    const { container, key } = this.#find(op, from, "from");
    this.#hasMovedDeeper ||= levelOf(path) > levelOf(from);
    this.#remove(container, key, op, from);
    this.#add(op, path, value);
  }

  #read(op: string, path: string): JsonValue | undefined {
    const { container, key } = this.#find(op, path, "from");
    if (!Array.isArray(container)) return Object.hasOwn(container, key) ? container[key] : undefined;
    return container[arrayIndex(key, container.length, op, path)];
  }

  /** The container that holds the last part of the path. */
  #find(op: string, path: string, role = "destination"): { container: Container; key: string } {
    const parts = path.split("/");
    const missing = () =>
      new PatchFailure(`${op} operation does not apply: ${missingPart(op, path, role)}: missing value`);
    if (parts.length < 2 || typeof this.#document !== "object" || this.#document === null) throw missing();
    let container: Container = this.#document;
    for (let i = 1; i < parts.length - 1; i++) {
      const next = child(container, decodePart(parts[i]!));
      if (typeof next !== "object" || next === null) throw missing();
      container = next;
    }
    return { container, key: decodePart(parts.at(-1)!) };
  }
}

/** kube-apiserver's message, which differs by operation. */
function missingPart(op: string, path: string, role: string): string {
  if (op === "add" || op === "remove") return `doc is missing path: "${path}"`;
  if (op === "replace") return `doc is missing path: ${path}`;
  return op === "test" ? `is missing path: ${path}` : `doc is missing ${role} path: ${path}`;
}

function levelOf(path: string): number {
  return path.split("/").length - 1;
}

/** Throws PatchFailure if `value` at `path` would reach deeper than a request body may. */
function requireShallow(value: JsonValue | undefined, path: string): void {
  if (typeof value !== "object" || !isDeeperThan(value, JSON_DEPTH_MAX - levelOf(path))) return;
  throw new PatchFailure(`the patched object would exceed the max depth of ${JSON_DEPTH_MAX}: nest it less`);
}

function child(container: Container, key: string): JsonValue | undefined {
  if (!Array.isArray(container)) return Object.hasOwn(container, key) ? container[key] : undefined;
  return INDEX.test(key) ? container.at(Number(key)) : undefined;
}

function arrayIndex(key: string, length: number, op: string, path: string): number {
  if (!INDEX.test(key)) {
    throw new PatchFailure(
      `error in ${op} for path: '${path}': value was not a proper array index: '${key}'`,
    );
  }
  const index = Number(key);
  if (index >= length || index < -length) {
    const why = `Unable to access invalid index: ${index}: invalid index referenced`;
    throw new PatchFailure(`error in ${op} for path: '${path}': ${why}`);
  }
  return index < 0 ? index + length : index;
}

function decodePart(part: string): string {
  return part.includes("~") ? part.replaceAll("~1", "/").replaceAll("~0", "~") : part;
}
