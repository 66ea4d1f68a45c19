/**
 * Validates an applied configuration against its kind's schema, with kube-apiserver's messages. Unlike a
 * created object it may not have unknown fields, since their ownership could not be tracked.
 */

import { ERRORS_MAX, errorTexts } from "../error-limit.ts";
import { goValueText } from "../go-value-text.ts";
import { isJsonNumber } from "../int64.ts";
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { isObject } from "../patch/json-equal.ts";
import type { MergeList, MergeMap, MergeScalar, MergeType } from "./merge-type.ts";
import { elementText, ItemError, itemElement } from "./path-element.ts";

/** All errors in one message; undefined if it is valid. */
export function configurationError(config: JsonObject, type: MergeType): string | undefined {
  if (isFitting(config, type)) return undefined;
  const errors: string[] = [];
  check(config, type, "", errors);
  if (errors.length === 0) return undefined;
  return errors.length === 1
    ? errors[0]
    : ["errors:", ...errorTexts(errors, (error) => `  ${error}`)].join("\n");
}

/** The fast path, which builds no messages: almost every configuration is valid. */
function isFitting(value: JsonValue, { map, list, scalar }: MergeType): boolean {
  if (value === null) return true;
  if (typeof value !== "object") {
    if (scalar === undefined) return false;
    return scalar === "untyped" || (scalar === "numeric" ? isJsonNumber(value) : typeof value === scalar);
  }
  if (Array.isArray(value)) return list !== undefined && areItemsFitting(value, list);
  if (map === undefined) return false;
  for (const name in value) {
    const inner = value[name];
    if (inner === undefined) continue;
    const type = map.field(name) ?? map.element;
    if (type === undefined || !isFitting(inner, type)) return false;
  }
  return true;
}

function areItemsFitting(items: readonly JsonValue[], list: MergeList): boolean {
  if (!items.every((item) => isFitting(item, list.element))) return false;
  if (list.relation === "atomic") return true;
  try {
    return new Set(items.map((item) => itemElement(list, item))).size === items.length;
  } catch (error) {
    if (error instanceof ItemError) return false;
    throw error;
  }
}

function check(value: JsonValue, type: MergeType, path: string, errors: string[]): void {
  if (errors.length > ERRORS_MAX) return;
  const { map, list, scalar } = type;
  if (isObject(value) && map !== undefined) checkMap(value, map, path, errors);
  else if (Array.isArray(value) && list !== undefined) checkList(value, list, path, errors);
  else if (!isFitting(value, type)) {
    const other = `expected ${map ? "map" : "list"}, got ${shown(value)}`;
    const why = map || scalar === undefined ? other : scalarError(value, scalar);
    if (why !== undefined) errors.push(at(path, why));
  }
}

function checkMap(object: JsonObject, map: MergeMap, path: string, errors: string[]): void {
  for (const name in object) {
    const value = object[name];
    if (value === undefined) continue;
    const type = map.field(name) ?? map.element;
    if (type !== undefined) check(value, type, `${path}.${name}`, errors);
    else errors.push(`${path}.${name}: field not declared in schema`);
  }
}

function checkList(items: readonly JsonValue[], list: MergeList, path: string, errors: string[]): void {
  const known = new Set<string>();
  for (const [index, item] of items.entries()) {
    if (errors.length > ERRORS_MAX) return;
    let text = `[${index}]`;
    if (list.relation !== "atomic") {
      try {
        const element = itemElement(list, item);
        text = elementText(element);
        if (known.has(element)) errors.push(at(path, `duplicate entries for key ${text}`));
        known.add(element);
      } catch (error) {
        if (!(error instanceof ItemError)) throw error;
        errors.push(at(path, `element ${index}: ${error.message}`));
        return;
      }
    }
    check(item, list.element, path + text, errors);
  }
}

function scalarError(value: JsonValue, scalar: MergeScalar): string | undefined {
  switch (scalar) {
    case "numeric":
      return isJsonNumber(value) ? undefined : `expected numeric (int or float), got ${goTypeOf(value)}`;
    case "string":
      if (typeof value === "string") return undefined;
      return `expected string, got &value.valueUnstructured{Value:${goValueText(value)}}`;
    case "boolean":
      return typeof value === "boolean" ? undefined : `expected boolean, got ${shown(value)}`;
    case "untyped":
      return typeof value !== "object" ? undefined : `expected any scalar, got ${shown(value)}`;
  }
}

function at(path: string, why: string): string {
  return path === "" ? why : `${path}: ${why}`;
}

function goTypeOf(value: JsonValue): string {
  if (Array.isArray(value)) return "[]interface {}";
  return typeof value === "object"
    ? "map[string]interface {}"
    : typeof value === "boolean"
      ? "bool"
      : typeof value;
}

function shown(value: JsonValue): string {
  return `&{${goValueText(value)}}`;
}
