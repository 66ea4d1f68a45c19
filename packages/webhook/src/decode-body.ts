/** The body of a webhook's response as JSON, where it came compressed or as YAML, which client-go accepts. */
import { promisify } from "node:util";
import { messageOf } from "@quorate/base";
import { objectJson } from "@quorate/object";
import type { HttpResponse } from "./http/response-reader.ts";
import { TransportError } from "./http/transport-error.ts";

const YAML = /^application\/yaml\s*(;|$)/i;

/** Whether `decodeBody` has anything to do. */
export function isEncoded({ headers }: HttpResponse): boolean {
  return headers.has("content-encoding") || YAML.test(headers.get("content-type") ?? "");
}

/** Rejects with a TransportError where it can't be decoded, or would be larger than `bytesMax`. */
export async function decodeBody(response: HttpResponse, bytesMax: number): Promise<HttpResponse> {
  let { body } = response;
  try {
    if (body.length > 0 && response.headers.get("content-encoding")?.toLowerCase() === "gzip") {
      body = await promisify((await import("node:zlib")).gunzip)(body, { maxOutputLength: bytesMax });
    }
    if (body.length > 0 && YAML.test(response.headers.get("content-type") ?? "")) {
      const { yamlValues } = await import("@quorate/codec/yaml");
      // Bound: aliases could make a small text a large value.
      const [value = null, ...more] = yamlValues(body.toString("utf8"), { aliasedMax: 0 });
      if (more.length > 0) throw new Error("expected a single document in the stream, but found more");
      body = Buffer.from(objectJson(value));
    }
  } catch (error) {
    throw new TransportError("exchange", `the response can't be decoded: ${messageOf(error)}`, {
      cause: error,
    });
  }
  return { ...response, body };
}
