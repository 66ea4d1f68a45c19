/**
 * The objects of one kind as they are stored in protobuf, and what can be read from their messages without
 * decoding them whole. A stored value is kube-apiserver's encoding without the two empty fields at the end of
 * the envelope. Every reader of protobuf accepts that, and it tells us that the value is defaulted and
 * normalised, so that its message can be served as it is.
 */
import { BoundedCache, type BytePool } from "@quorate/base";
import type { GroupVersionKind, JsonObject, JsonValue, KubernetesObject } from "@quorate/object";
import { type Resolve, STRUCT } from "../decode/type-plan.ts";
import type { FieldMask } from "../field-mask.ts";
import type { TypeTable } from "../kind.ts";
import { apiVersionOf, type SchemaRegistry } from "../schema-registry.ts";
import { BackwardWriter } from "./backward-writer.ts";
import { readField, structReaderOf } from "./decode-message.ts";
import { structWriterOf } from "./encode-message.ts";
import { envelopeNames, itemHeadBytes, writeVarint } from "./envelope.ts";
import { ForwardReader } from "./forward-reader.ts";
import { shallowCopy } from "./lazy-fields.ts";
import { maskType } from "./mask-type.ts";
import { messageJson } from "./message-json.ts";
import { type ProtoField, type ProtoPlan, protoPlanOf } from "./proto-plan.ts";

const TAG_METADATA = 0x0a;
const TAG_MESSAGE = 0x12;
const TAG_RESOURCE_VERSION = 0x32;
/** Bound: paths come from our code and from the selectable fields of kinds. */
const PATHS_MAX = 100;

/** Offsets in a message: the fields of its metadata, and the length and value of their resourceVersion. */
interface VersionPlace {
  readonly metadataStart: number;
  readonly metadataEnd: number;
  readonly start: number;
  readonly end: number;
}

/** Reads and writes the stored messages of one kind. Its type has no RawExtension and no union. */
export class StoredMessages {
  readonly #kind: string;
  readonly #apiVersion: string;
  readonly #names: Uint8Array;
  readonly #type: TypeTable;
  readonly #resolve: Resolve;
  readonly #paths = new BoundedCache<string, readonly (ProtoField | undefined)[]>(PATHS_MAX);
  readonly #maskedPlans = new WeakMap<FieldMask, ProtoPlan>();
  #knownPlan: ProtoPlan | undefined;

  constructor(schema: SchemaRegistry, gvk: GroupVersionKind) {
    this.#kind = gvk.kind;
    this.#apiVersion = apiVersionOf(gvk.group, gvk.version);
    this.#names = envelopeNames(gvk);
    this.#type = schema.typeOf(gvk);
    this.#resolve = (ref) => schema.resolve(ref);
  }

  get #plan(): ProtoPlan {
    this.#knownPlan ??= protoPlanOf(this.#type, this.#resolve);
    return this.#knownPlan;
  }

  /** The value to store. resourceVersion and selfLink are left out; `object` is not changed. */
  encode(object: KubernetesObject): Buffer {
    const stored = shallowCopy(object);
    stored.metadata = shallowCopy(object.metadata);
    stored.metadata.resourceVersion = undefined;
    if (stored.metadata.selfLink !== undefined) stored.metadata.selfLink = undefined;
    const writer = new BackwardWriter();
    structWriterOf(this.#plan)(writer, stored as unknown as JsonObject);
    writer.delimit(0, TAG_MESSAGE);
    writer.raw(this.#names);
    return writer.finish();
  }

  /** The message of a stored value with its resourceVersion; undefined unless `encode` wrote the value. */
  served(stored: Buffer, revision: number, pool?: BytePool): Buffer | undefined {
    const names = this.#names;
    for (let i = 0; i < names.length; i++) if (stored[i] !== names[i]) return undefined;
    if (stored[names.length] !== TAG_MESSAGE) return undefined;
    try {
      const reader = new ForwardReader(stored, names.length + 1);
      if (reader.endOfValue(stored.length) !== stored.length) return undefined;
      return this.withVersion(stored.subarray(reader.at), revision, pool);
    } catch {
      return undefined;
    }
  }

  /** A copy of a message with another resourceVersion. */
  withVersion(message: Buffer, revision: number, pool?: BytePool): Buffer {
    const { metadataStart, metadataEnd, start, end } = versionPlace(message);
    const version = String(revision);
    const metadataBytes = metadataEnd - metadataStart - (end - start) + 1 + version.length;
    const length = itemHeadBytes(metadataBytes) + metadataBytes + message.length - metadataEnd;
    const out = pool ? pool.allocate(length) : Buffer.allocUnsafe(length);
    out[0] = TAG_METADATA;
    let at = writeVarint(out, 1, metadataBytes);
    for (let i = metadataStart; i < start; i++) out[at++] = message[i]!;
    out[at++] = version.length;
    for (let i = 0; i < version.length; i++) out[at++] = version.charCodeAt(i);
    message.copy(out, at, end);
    return out;
  }

  /** A fresh object; see `lazy-fields.ts` for `isLazy`. */
  decode(message: Buffer, isLazy = false): KubernetesObject {
    return this.#decode(this.#plan, message, isLazy);
  }

  /** A fresh object with only the fields of a mask, which should be a constant. */
  decodeMasked(message: Buffer, mask: FieldMask): KubernetesObject {
    let plan = this.#maskedPlans.get(mask);
    if (plan === undefined) {
      const { type, resolve } = maskType(this.#type, mask, this.#resolve);
      plan = protoPlanOf(type, resolve);
      this.#maskedPlans.set(mask, plan);
    }
    return this.#decode(plan, message, false);
  }

  #decode(plan: ProtoPlan, message: Buffer, isLazy: boolean): KubernetesObject {
    const reader = isLazy ? ForwardReader.lazy(message) : new ForwardReader(message);
    const object = { kind: this.#kind, apiVersion: this.#apiVersion };
    return structReaderOf(plan)(reader, message.length, object, 0) as unknown as KubernetesObject;
  }

  /** Valid until the next JSON of any message is written. */
  peekJson(message: Buffer): Buffer {
    return messageJson(this.#plan, message, `{"kind":"${this.#kind}","apiVersion":"${this.#apiVersion}",`);
  }

  /** The value of `metadata`, valid as long. */
  peekMetadataJson(message: Buffer): Buffer {
    const [metadata] = this.#fieldsAlong("metadata");
    return messageJson(metadata!.value.struct, this.bytesAt(message, "metadata")!, "{");
  }

  /** Decodes only the value at a path such as `spec.nodeName`, which leads through no embedded struct. */
  valueAt(message: Buffer, path: string): JsonValue | undefined {
    const fields = this.#fieldsAlong(path);
    const last = fields.at(-1);
    const reader = new ForwardReader(message);
    const end = enter(reader, fields, fields.length - 1);
    return last && end >= 0 ? readField(reader, last, end) : undefined;
  }

  /** The encoding of the struct, list or map at such a path; undefined if it is absent. */
  bytesAt(message: Buffer, path: string): Buffer | undefined {
    const fields = this.#fieldsAlong(path);
    const last = fields.at(-1);
    const reader = new ForwardReader(message);
    if (last?.isRepeated === false) {
      const end = enter(reader, fields, fields.length);
      return end < 0 ? undefined : message.subarray(reader.at, end);
    }
    const end = enter(reader, fields, fields.length - 1);
    if (last === undefined || end < 0 || !reader.seek(last.tag, end)) return undefined;
    return message.subarray(reader.at, reader.endOfRun(last.tag, end));
  }

  /** Undefined for the names that the type does not have. */
  #fieldsAlong(path: string): readonly (ProtoField | undefined)[] {
    let fields = this.#paths.get(path);
    if (fields === undefined) {
      let struct: ProtoPlan | undefined = this.#plan;
      fields = path.split(".").map((name) => {
        const field = struct?.byName.get(name);
        struct = field?.value.code === STRUCT ? field.value.struct : undefined;
        return field;
      });
      this.#paths.set(path, fields);
    }
    return fields;
  }
}

/** Moves the reader into the first `count` fields, one inside the other; gives their end, -1 if absent. */
function enter(reader: ForwardReader, fields: readonly (ProtoField | undefined)[], count: number): number {
  let end = reader.size;
  for (let i = 0; i < count; i++) {
    const field = fields[i];
    if (field === undefined || !reader.seek(field.tag, end)) return -1;
    end = reader.endOfValue(end);
  }
  return end;
}

/** Throws CodedError `BadProtobuf` unless the message begins with metadata that has a resourceVersion. */
function versionPlace(message: Buffer): VersionPlace {
  const reader = new ForwardReader(message, message[0] === TAG_METADATA ? 1 : message.length);
  const metadataEnd = reader.endOfValue(message.length);
  const metadataStart = reader.at;
  reader.seek(TAG_RESOURCE_VERSION, metadataEnd);
  const start = reader.at;
  return { metadataStart, metadataEnd, start, end: reader.endOfValue(metadataEnd) };
}
