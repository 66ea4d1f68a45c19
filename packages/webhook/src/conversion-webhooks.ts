/**
 * Calls a CRD's conversion webhook. It must return the same objects, with unchanged metadata except for
 * labels and annotations.
 */

import { randomUUID } from "node:crypto";
import { messageOf } from "@quorate/base";
import {
  isObject,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectJson,
  parseSentJson,
  type StatusError,
  stringIn,
  unclassified,
} from "@quorate/object";
import type { ConversionRequest } from "@quorate/registry";
import { callWebhook } from "./call-webhook.ts";
import type { ConfiguredWebhooks } from "./client-config.ts";

const TIMEOUT_MS = 30_000;
/** Bound: a response may be this many times the size of the request, plus this many bytes. */
const RESPONSE_GROWTH = 4;
const RESPONSE_SLACK_BYTES = 1 << 20;
const REVIEW_VERSIONS = ["v1", "v1beta1"];

/** Rejects with a StatusError that says what the webhook did wrong. */
export async function convertByWebhook(
  webhooks: ConfiguredWebhooks,
  { objects, apiVersion, webhook }: ConversionRequest,
): Promise<readonly KubernetesObject[]> {
  const first = objects[0];
  if (first === undefined) return [];
  const about = `conversion webhook for ${first.apiVersion}, Kind=${first.kind}`;
  const converted = await ask(webhooks, about, { objects, apiVersion, webhook });
  if (converted.length !== objects.length) {
    throw unclassified(`${about} returned ${converted.length} objects, expected ${objects.length}`);
  }
  return objects.map((object, i) => {
    const fail = (what: string, why: string): StatusError =>
      unclassified(`${about} returned invalid ${what} at index ${i}: ${why}`);
    return accept(object, converted[i], apiVersion, fail);
  });
}

async function ask(
  webhooks: ConfiguredWebhooks,
  about: string,
  { objects, apiVersion, webhook }: Omit<ConversionRequest, "resource">,
): Promise<readonly unknown[]> {
  const uid = randomUUID();
  const offered = (webhook.conversionReviewVersions ?? []) as readonly string[];
  const version = offered.find((one) => REVIEW_VERSIONS.includes(one));
  if (version === undefined) throw unclassified("no supported conversion review versions");
  const body = objectJson({
    kind: "ConversionReview",
    apiVersion: `apiextensions.k8s.io/${version}`,
    request: { uid, desiredAPIVersion: apiVersion, objects },
  });
  let review: unknown;
  try {
    const client = await webhooks.clientOf(webhook.clientConfig, `?timeout=${TIMEOUT_MS / 1000}s`);
    const responseBytesMax = Buffer.byteLength(body) * RESPONSE_GROWTH + RESPONSE_SLACK_BYTES;
    review = parseReview(await callWebhook(client, body, TIMEOUT_MS, { responseBytesMax }));
  } catch (error) {
    throw unclassified(`${about} failed: ${messageOf(error)}`);
  }
  const why = checkReview(review, version, uid);
  if (why !== undefined) throw unclassified(`${about} failed: ${why}`);
  const { convertedObjects } = objectIn(review, "response");
  return Array.isArray(convertedObjects) ? convertedObjects : [];
}

function parseReview(text: string): unknown {
  try {
    return parseSentJson(text);
  } catch (error) {
    throw new Error("the response is not JSON", { cause: error });
  }
}

function checkReview(review: unknown, version: string, uid: string): string | undefined {
  const response = isObject(review) ? review.response : undefined;
  if (version === "v1") {
    const got = `${stringIn(review, "apiVersion")}, Kind=${stringIn(review, "kind")}`;
    const wanted = "apiextensions.k8s.io/v1, Kind=ConversionReview";
    if (got !== wanted) return `expected webhook response of ${wanted}, got ${got}`;
  }
  if (!isObject(response)) return "no response provided";
  const responseUid = stringIn(response, "uid");
  if (version === "v1" && responseUid !== uid) return `expected response.uid="${uid}", got "${responseUid}"`;
  const result = objectIn(response, "result");
  const status = stringIn(result, "status");
  if (status === "Success") return undefined;
  return stringIn(result, "message") || `response.result.status was '${status}', not 'Success'`;
}

function accept(
  object: KubernetesObject,
  converted: unknown,
  apiVersion: string,
  fail: (what: string, why: string) => StatusError,
): KubernetesObject {
  const invalid = (why: string) => fail("converted object", why);
  if (!isObject(converted)) throw invalid("it is no object");
  const got = stringIn(converted, "apiVersion");
  if (got !== apiVersion) {
    throw invalid(`invalid groupVersion (expected ${apiVersion}, received ${got})`);
  }
  const kind = stringIn(converted, "kind");
  if (kind !== object.kind) throw invalid(`invalid kind (expected ${object.kind}, received ${kind})`);
  const { metadata } = converted;
  if (!isObject(metadata)) throw fail("metadata", "missing metadata in converted object");
  for (const [key, name] of [
    ["name", "name"],
    ["namespace", "namespace"],
    ["uid", "UID"],
  ] as const) {
    const before = object.metadata[key] ?? "";
    const after = stringIn(metadata, key);
    if (before !== after) throw invalid(`must have the same ${name}: ${before} != ${after}`);
  }
  const { labels: _labels, annotations: _annotations, ...kept } = object.metadata;
  const { labels, annotations } = metadata as JsonObject;
  const changed: JsonObject = {};
  for (const [name, texts] of Object.entries({ labels, annotations })) {
    if (texts === undefined || texts === null) continue;
    if (!isTextMap(texts)) throw fail("metadata", `metadata.${name} must be a map of strings`);
    if (Object.keys(texts).length > 0) changed[name] = texts;
  }
  return { ...converted, metadata: { ...kept, ...changed } } as unknown as KubernetesObject;
}

function isTextMap(value: unknown): boolean {
  return isObject(value) && Object.values(value).every((text) => typeof text === "string");
}
