/** The body of a create or update: read, decoded, checked and defaulted, in the version of the request. */
import type { KubernetesObject } from "@quorate/object";
import { bodyEncoding } from "../body/body-format.ts";
import { type AcceptedKind, decodeObject, prepareBody } from "../body/decode-object.ts";
import { allowForStored, apiForBody } from "../body/listed-objects.ts";
import { readBody } from "../body/read-body.ts";
import { type OptionsKind, parseWriteOptions, type WriteOptions } from "../request/write-options.ts";
import type { ResourceRequest } from "../resource-request.ts";

/** What the client sent, with the options of the query. */
export interface SentObject {
  readonly object: KubernetesObject;
  readonly options: WriteOptions;
  /** Decodes the same body once more: a retried write must not start from a changed object. */
  again(): Promise<KubernetesObject>;
}

/** `kind` is what the endpoint accepts. */
export async function readSent(
  request: ResourceRequest,
  kind: AcceptedKind,
  optionsKind: OptionsKind,
): Promise<SentObject> {
  const { api, exchange } = request;
  const encoding = bodyEncoding(exchange.headers["content-type"]);
  const bytes = await readBody(exchange, api.limits.bodyBytesMax);
  const options = parseWriteOptions(request.query, optionsKind);
  const body = await prepareBody(bytes, encoding);
  let limited = apiForBody(request);
  const again = () => decodeObject(limited, exchange, body, kind, options.fieldValidation);
  const object = await again().catch(async (error: unknown) => {
    if (optionsKind !== "UpdateOptions") throw error;
    limited = await allowForStored(request, error);
    return again();
  });
  if (exchange.pacer.isLarge) await exchange.pacer.pause();
  exchange.audit?.sent(object);
  return { object, options, again };
}
