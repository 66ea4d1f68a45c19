/**
 * Converts values that another server stored (an imported kube-apiserver's protobuf, JSON in another field
 * order or version) to our encoding. As in kube-apiserver, defaults are applied on read.
 */

import { applyDefaults, convert, nameClaimTemplates, readOldVersion } from "@quorate/kinds";
import {
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  parseJson,
  RAW_EXTENSION_PATHS,
  rememberSentRawExtensions,
} from "@quorate/object";
import {
  apiVersionOf,
  decodeProtobuf,
  hasProtobuf,
  isProtobuf,
  type ResourceTable,
  type SchemaRegistry,
  StoredMessages,
  unwrapProtobuf,
} from "@quorate/schema";
import type { ForeignReader } from "./cache/cached-object.ts";
import { encodeStored, inStoredOrder, isEncryptedValue } from "./cache/stored-bytes.ts";
import { crdFromV1beta1 } from "./crd/crd-from-v1beta1.ts";

const ENCRYPTED = "it is encrypted, and no provider of --encryption-provider-config could decrypt it";

/** Reads foreign values of one resource; `head` is the prefix of our own encoding. */
export function foreignReader(schema: SchemaRegistry, resource: ResourceTable): ForeignReader {
  const gvk = { ...resource.storage, kind: resource.kind };
  const apiVersion = apiVersionOf(gvk.group, gvk.version);
  const isCustom = resource.customKind !== undefined;
  const messages = isCustom || !fitsProtobuf(schema, gvk) ? undefined : new StoredMessages(schema, gvk);
  const decode = (value: Uint8Array): KubernetesObject => {
    if (isEncryptedValue(value)) throw new Error(ENCRYPTED);
    if (isProtobuf(value)) {
      const envelope = unwrapProtobuf(value);
      const old = readOldVersion(schema, envelope, envelope.message, gvk);
      return (old ?? decodeProtobuf(schema, value, gvk)) as unknown as KubernetesObject;
    }
    const text = Buffer.from(value.buffer, value.byteOffset, value.length).toString("utf8");
    const object = parseJson(text) as KubernetesObject;
    object.kind ??= resource.kind;
    object.apiVersion ??= apiVersion;
    object.metadata ??= {};
    rememberSentRawExtensions(object, text);
    if (isCustom) return object;
    const from = { apiVersion: object.apiVersion, kind: object.kind };
    const old = readOldVersion(schema, from, object as unknown as JsonObject, gvk);
    return (old ?? object) as unknown as KubernetesObject;
  };
  const read = (value: Uint8Array): Buffer => {
    const object = crdFromV1beta1(decode(value));
    if (isCustom) return encodeStored(inStoredOrder(object));
    const converted = convert(schema, object as unknown as JsonObject, resource.storage);
    // JSON written by hand may lack structs that Go always writes, and that the rules rely on.
    const own = isProtobuf(value) ? converted : schema.kindOf(gvk).check(converted).object;
    const now = object.metadata.creationTimestamp ?? "";
    applyDefaults(schema.typeOf(gvk), own, (ref) => schema.resolve(ref), { now, gates: schema.gates });
    nameClaimTemplates(own as unknown as KubernetesObject);
    const defaulted = own as unknown as KubernetesObject;
    return messages && isProtobuf(value) ? messages.encode(defaulted) : encodeStored(defaulted);
  };
  if (isCustom) return read;
  // Versions of built-in kinds differ in more than their name.
  return Object.assign(read, {
    messages,
    head: Buffer.from(`{"kind":"${resource.kind}","apiVersion":"${apiVersion}",`),
  });
}

/** The object in a decrypted value of a built-in resource, in whichever encoding it was stored. */
export function decodeStoredValue(
  schema: SchemaRegistry,
  resource: ResourceTable,
  value: Uint8Array,
): KubernetesObject {
  const { kind, storage } = resource;
  const own = foreignReader(schema, resource)(value);
  if (!isProtobuf(own)) return parseJson(own.toString()) as KubernetesObject;
  const object = decodeProtobuf(schema, own, { ...storage, kind }) as unknown as KubernetesObject;
  return { ...object, kind, apiVersion: apiVersionOf(storage.group, storage.version) };
}

/**
 * Only our JSON keeps the line breaks of a RawExtension, and the `kind` of a StatefulSet's claim templates.
 * kube-apiserver stores CRDs as JSON too.
 */
function fitsProtobuf(schema: SchemaRegistry, gvk: GroupVersionKind): boolean {
  if (gvk.group === "apiextensions.k8s.io" || gvk.kind === "StatefulSet") return false;
  return !RAW_EXTENSION_PATHS.has(`${gvk.group}/${gvk.kind}`) && hasProtobuf(schema, gvk);
}
