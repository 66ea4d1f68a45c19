/**
 * The body of a server-side apply: a configuration in YAML or JSON. It is kept as it was sent, neither
 * validated nor defaulted, since the manager must own only the fields that it sent.
 */

import { LARGE_YAML_BYTES, type ParsedYaml, parseYaml, yamlToJson } from "@quorate/codec/yaml";
import {
  badRequest,
  type GroupVersionKind,
  isObject,
  type JsonObject,
  parseSentJson,
  StatusError,
} from "@quorate/object";
import { apiVersionOf, parseApiVersion } from "@quorate/schema";
import type { Api } from "../api.ts";
import type { Exchange } from "../exchange.ts";
import type { FieldValidation } from "../request/write-options.ts";
import { yamlText } from "./body-text.ts";
import { parseConverted, report } from "./decode-object.ts";
import { duplicateFields } from "./duplicate-fields.ts";
import { requireShallow } from "./json-depth.ts";

/**
 * Rejects with a 400 if the body is not an object. Duplicate keys are reported according to fieldValidation.
 */
export async function readConfiguration(
  api: Api,
  exchange: Exchange,
  bytes: Buffer,
  validation: FieldValidation,
): Promise<JsonObject> {
  const text = yamlText(bytes);
  const mayBeJson = /^\s*\{/.test(text);
  const outline = mayBeJson ? requireShallow(text, api.limits) : undefined;
  const json = outline && findJson(text, outline.hasFloats);
  const yaml = json === undefined ? await parse(api, text) : undefined;
  const value = json ?? yaml?.value;
  if (value === null || value === undefined) return {};
  if (!isObject(value)) {
    const given = Array.isArray(value) ? "array" : typeof value;
    const why = `json: cannot unmarshal ${given} into Go value of type map[string]interface {}`;
    throw badRequest(`error decoding patch: error unmarshaling JSON: while decoding JSON: ${why}`);
  }
  if (exchange.pacer.isLarge) await exchange.pacer.pause();
  exchange.audit?.sentValue(value);
  if (
    validation === "Ignore" ||
    (json !== undefined && duplicateFields(text, json, outline!.members).length === 0)
  )
    return value;
  const repeated = (yaml ?? (await parse(api, text))).repeated;
  if (repeated === undefined) return value;
  const reject = (all: string) =>
    badRequest(`error strict decoding patch: error converting YAML to JSON: ${all}`);
  report(exchange, [repeated], validation, reject);
  return value;
}

/** Most clients send JSON, which is YAML too but parses much faster; undefined if it is not JSON. */
function findJson(text: string, hasFloats: boolean): unknown {
  try {
    return parseSentJson(text, hasFloats);
  } catch {
    return undefined;
  }
}

async function parse(api: Api, text: string): Promise<ParsedYaml> {
  try {
    return text.length < LARGE_YAML_BYTES ? parseYaml(text) : parseConverted(api, await yamlToJson(text));
  } catch (error) {
    if (error instanceof StatusError && error.status.code === 400)
      throw badRequest(`error decoding patch: ${error.message}`);
    throw error;
  }
}

/** Throws a 400 where the configuration is of another kind than `kind`, or sets managedFields. */
export function requireConfigurationOf(kind: GroupVersionKind, config: JsonObject): void {
  const { apiVersion = "", kind: given = "" } = config;
  if (given !== kind.kind || apiVersion !== apiVersionOf(kind.group, kind.version)) {
    const { group, version } = parseApiVersion(String(apiVersion)) ?? { group: "", version: apiVersion };
    throw badRequest(`invalid object type: ${group}/${version}, Kind=${given}`);
  }
  const managedFields = (config.metadata as JsonObject | undefined)?.managedFields;
  if (managedFields !== undefined && managedFields !== null) {
    throw badRequest("metadata.managedFields must be nil");
  }
}
