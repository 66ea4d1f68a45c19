/**
 * The messages of a key management service (k8s.io/kms, v2), and the one that holds a value in the store.
 * They are few and small: a table of fields each, in protobuf's form.
 */
import protobuf from "protobufjs/minimal.js";

/** A plugin's annotations of a key; stored unencrypted. */
export type Annotations = Readonly<Record<string, Uint8Array>>;

type Kind = "bytes" | "text" | "number" | "annotations";
type Plan = readonly (readonly [name: string, kind: Kind])[];

/** Reads and writes one kind of message; absent fields are empty. */
export interface KmsCodec<Message> {
  encode(message: Partial<Message>): Buffer;
  decode(bytes: Uint8Array): Message;
}

const WIRE_VARINT = 0;
const WIRE_BYTES = 2;
const NO_BYTES = Buffer.alloc(0);

/** Fields in the order of their numbers, from 1 on. */
function codecOf<Message>(...plan: Plan): KmsCodec<Message> {
  return {
    encode(message) {
      const writer = protobuf.Writer.create();
      plan.forEach(([name, kind], index) => {
        writeField(writer, index + 1, kind, (message as Record<string, unknown>)[name]);
      });
      return Buffer.from(writer.finish());
    },
    decode(bytes) {
      const reader = protobuf.Reader.create(bytes);
      const message = Object.fromEntries(plan.map(([name, kind]) => [name, emptyOf(kind)]));
      while (reader.pos < reader.len) {
        const tag = reader.uint32();
        const field = plan[(tag >>> 3) - 1];
        const wireType = field?.[1] === "number" ? WIRE_VARINT : WIRE_BYTES;
        if (!field || (tag & 7) !== wireType) reader.skipType(tag & 7);
        else message[field[0]] = readField(reader, field[1], message[field[0]]);
      }
      return message as Message;
    },
  };
}

function emptyOf(kind: Kind): unknown {
  if (kind === "bytes") return NO_BYTES;
  if (kind === "text") return "";
  return kind === "number" ? 0 : {};
}

function writeField(writer: protobuf.Writer, id: number, kind: Kind, value: unknown): void {
  if (!value) return;
  if (kind === "number") writer.uint32((id << 3) | WIRE_VARINT).int32(value as number);
  else if (kind === "text") writer.uint32((id << 3) | WIRE_BYTES).string(value as string);
  else if (kind === "bytes") {
    if ((value as Uint8Array).length > 0) writer.uint32((id << 3) | WIRE_BYTES).bytes(value as Uint8Array);
  } else {
    for (const [key, item] of Object.entries(value as Annotations)) {
      writer.uint32((id << 3) | WIRE_BYTES).fork();
      writeField(writer, 1, "text", key);
      writeField(writer, 2, "bytes", item);
      writer.ldelim();
    }
  }
}

function readField(reader: protobuf.Reader, kind: Kind, before: unknown): unknown {
  if (kind === "number") return reader.int32();
  if (kind === "text") return reader.string();
  if (kind === "bytes") return reader.bytes();
  const { key, value } = ENTRY.decode(reader.bytes());
  return { ...(before as Annotations), [key]: value };
}

const ENTRY = codecOf<{ key: string; value: Uint8Array }>(["key", "text"], ["value", "bytes"]);

/** A plugin's version, health and key ID. */
export interface StatusResponse {
  readonly version: string;
  readonly healthz: string;
  readonly keyId: string;
}

/** A key to encrypt. */
export interface EncryptRequest {
  readonly plaintext: Uint8Array;
  readonly uid: string;
}

/** The key, encrypted. */
export interface EncryptResponse {
  readonly ciphertext: Uint8Array;
  readonly keyId: string;
  readonly annotations: Annotations;
}

/** An encrypted key, with its key ID and annotations. */
export interface DecryptRequest {
  readonly ciphertext: Uint8Array;
  readonly uid: string;
  readonly keyId: string;
  readonly annotations: Annotations;
}

/** The key in the clear. */
export interface DecryptResponse {
  readonly plaintext: Uint8Array;
}

/** A stored value (envelope encryption): the data, and its DEK source encrypted by the KMS. */
export interface EncryptedObject {
  readonly data: Uint8Array;
  readonly keyId: string;
  readonly source: Uint8Array;
  readonly annotations: Annotations;
  /** 0: `source` is the key; 1: a seed from which each value's key is derived. */
  readonly sourceType: number;
}

/** The codecs by the messages' names. */
export const KMS_MESSAGES = {
  statusRequest: codecOf<Record<string, never>>(),
  statusResponse: codecOf<StatusResponse>(["version", "text"], ["healthz", "text"], ["keyId", "text"]),
  encryptRequest: codecOf<EncryptRequest>(["plaintext", "bytes"], ["uid", "text"]),
  encryptResponse: codecOf<EncryptResponse>(
    ["ciphertext", "bytes"],
    ["keyId", "text"],
    ["annotations", "annotations"],
  ),
  decryptRequest: codecOf<DecryptRequest>(
    ["ciphertext", "bytes"],
    ["uid", "text"],
    ["keyId", "text"],
    ["annotations", "annotations"],
  ),
  decryptResponse: codecOf<DecryptResponse>(["plaintext", "bytes"]),
  encryptedObject: codecOf<EncryptedObject>(
    ["data", "bytes"],
    ["keyId", "text"],
    ["source", "bytes"],
    ["annotations", "annotations"],
    ["sourceType", "number"],
  ),
} as const;
