/**
 * kube-apiserver stores built-in kinds as protobuf and so accepts larger ones than fit as JSON, which escapes
 * quotes, writes bytes in base64 and repeats field names. An object whose JSON is near the store's request
 * limit is therefore stored as protobuf. That needs no higher limit in the store or an external etcd, and
 * every release reads it (`read-foreign.ts`).
 */
import { ETCD_DEFAULTS } from "@quorate/base";
import { type JsonObject, parseJson, rememberStoredRawExtensions } from "@quorate/object";
import {
  encodeProtobuf,
  hasProtobuf,
  isProtobuf,
  type ResourceTable,
  type SchemaRegistry,
} from "@quorate/schema";

/** Leaves room in the request for keys, and for the envelope of encryption at rest. */
const JSON_BYTES_MAX = ETCD_DEFAULTS.requestBytesMax - 64 * 1024;

/** The value to store for an object that `encodeStored` has written as `json`. */
export function compactStored(schema: SchemaRegistry, resource: ResourceTable, json: Buffer): Buffer {
  if (json.length <= JSON_BYTES_MAX || isProtobuf(json)) return json;
  const gvk = { ...resource.storage, kind: resource.kind };
  // kube-apiserver stores CRDs as JSON, like custom resources.
  if (gvk.group === "apiextensions.k8s.io" || !hasProtobuf(schema, gvk)) return json;
  const object = rememberStoredRawExtensions(parseJson(json.toString("utf8")) as JsonObject, json);
  return encodeProtobuf(schema, gvk, object);
}
