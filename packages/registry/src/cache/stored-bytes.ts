/**
 * The bytes of an object: as stored (JSON with kind, apiVersion and metadata first, no resourceVersion) and
 * as served (the same with the resourceVersion spliced in after `"metadata":{`, by copying, not by parsing).
 */

import type { BytePool } from "@quorate/base";
import {
  inKeyOrder,
  type JsonObject,
  type KubernetesObject,
  objectJson,
  withRawExtensions,
} from "@quorate/object";
import { stringifyObject } from "./field-set-cache.ts";

const KIND = Buffer.from('{"kind":"');
const METADATA = Buffer.from('"metadata":{');
/** The metadata of our own encoding begins within this many bytes; longer heads are foreign. */
const HEAD_BYTES_MAX = 512;

/** The prefix of all encrypted values. */
const ENCRYPTED = "k8s:enc:";

/** Whether a stored value is still encrypted. */
export function isEncryptedValue(stored: Uint8Array): boolean {
  // Protobuf begins with "k8s" too.
  return (
    stored[3] === 0x3a && Buffer.from(stored.subarray(0, ENCRYPTED.length)).toString("latin1") === ENCRYPTED
  );
}

/** Encodes an object for the store. resourceVersion and selfLink are left out; `object` is not changed. */
export function encodeStored(object: KubernetesObject): Buffer {
  let { metadata } = object;
  if (metadata.resourceVersion !== undefined) metadata = { ...metadata, resourceVersion: undefined };
  if (metadata.selfLink !== undefined) metadata = { ...metadata, selfLink: undefined };
  if (beginsAsStored(object)) return bytesOf(object, stringifyObject({ ...object, metadata }));
  const { kind, apiVersion, metadata: _given, ...rest } = object;
  // In one JavaScript object, a key such as "0" would come before `kind`.
  const [head, tail] = [objectJson({ kind, apiVersion, metadata }), objectJson(rest)];
  return bytesOf(object, tail === "{}" ? head : `${head.slice(0, -1)},${tail.slice(1)}`);
}

/** A custom resource as it is stored and served: the keys after its metadata are sorted, at every depth. */
export function inStoredOrder({ kind, apiVersion, metadata, ...rest }: KubernetesObject): KubernetesObject {
  return { kind, apiVersion, metadata, ...(inKeyOrder(rest as JsonObject) as JsonObject) };
}

function bytesOf(object: KubernetesObject, json: string): Buffer {
  return Buffer.from(withRawExtensions(object, json));
}

/** Whether the keys are already in stored order, as in decoded objects. Reordering is expensive. */
function beginsAsStored(object: KubernetesObject): boolean {
  const keys = Object.keys(object);
  return keys[0] === "kind" && keys[1] === "apiVersion" && keys[2] === "metadata";
}

/**
 * Where the metadata's first field begins, -1 where the bytes are not in our encoding or do not begin with
 * `head`.
 */
export function metadataOffset(stored: Buffer, head?: Buffer): number {
  if (head) {
    const end = head.length + METADATA.length;
    if (stored.length < end || !isAt(stored, head, 0)) return -1;
    if (isAt(stored, METADATA, head.length)) return end;
  }
  if (!isAt(stored, KIND, 0)) return -1;
  const last = Math.min(stored.length, HEAD_BYTES_MAX);
  for (let end = KIND.length + METADATA.length - 1; end <= last; end++) {
    if (stored[end - 1] === 0x7b && isAt(stored, METADATA, end - METADATA.length)) return end;
  }
  return -1;
}

/** Whether `part` is at an offset; without a call into Node, which costs more than a few bytes. */
export function isAt(bytes: Uint8Array, part: Buffer, offset: number): boolean {
  for (let i = 0; i < part.length; i++) if (bytes[offset + i] !== part[i]) return false;
  return true;
}

/** Converts stored bytes to served bytes. `offset` is the result of `metadataOffset`, not negative. */
export function spliceVersion(stored: Buffer, offset: number, revision: number, pool: BytePool): Buffer {
  // An empty metadata object takes no comma.
  const isEmpty = stored[offset] === 0x7d;
  const field = `"resourceVersion":"${revision}"${isEmpty ? "" : ","}`;
  const served = pool.allocate(stored.length + field.length);
  stored.copy(served, 0, 0, offset);
  served.write(field, offset, "latin1");
  stored.copy(served, offset + field.length, offset);
  return served;
}

/** Replaces the resourceVersion in served bytes. */
export function replaceVersion(served: Buffer, revision: number, by: number): Buffer {
  const offset = metadataOffset(served);
  const end = offset + `"resourceVersion":"${revision}"`.length;
  const field = Buffer.from(`"resourceVersion":"${by}"`, "latin1");
  return Buffer.concat([served.subarray(0, offset), field, served.subarray(end)]);
}

/** Whether served bytes of `revision` are these stored ones with the version spliced in. */
export function isStoredAs(served: Buffer, stored: Buffer, revision: number): boolean {
  const offset = metadataOffset(stored);
  if (offset < 0) return false;
  const added = served.length - stored.length;
  if (added < 0 || stored.compare(served, 0, offset, 0, offset) !== 0) return false;
  if (stored.compare(served, offset + added, served.length, offset) !== 0) return false;
  return served.toString("latin1", offset, offset + added).startsWith(`"resourceVersion":"${revision}"`);
}

/** How long stored bytes are when they are served. */
export function servedLength(stored: Buffer, revision: number): number {
  const isEmpty = stored[metadataOffset(stored)] === 0x7d;
  return stored.length + `"resourceVersion":"${revision}"`.length + (isEmpty ? 0 : 1);
}
