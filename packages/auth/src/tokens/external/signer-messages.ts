/**
 * The protobuf messages of the external JWT signer (k8s.io/externaljwt, v1), as far as they are used here.
 */
import protobuf from "protobufjs/minimal.js";

/** The header and the signature of a JWT, as encoded in it. */
export interface SignedParts {
  readonly header: string;
  readonly signature: string;
}

/** A key that verifies. */
export interface SignerKey {
  readonly name: string;
  /** Its public half (SubjectPublicKeyInfo). */
  readonly der: Uint8Array;
  /** Excluded from OIDC discovery; verifies only legacy tokens. */
  readonly isHidden: boolean;
}

/** All keys that verify. */
export interface SignerKeys {
  readonly keys: readonly SignerKey[];
  /** When the signer loaded them, in seconds since the epoch. */
  readonly knownAt: number;
  readonly refreshSeconds: number;
}

const WIRE_BYTES = 2;
const NO_BYTES: Uint8Array = new Uint8Array();

/** Calls `take` for each field that it wants (by returning true); others are passed over. */
function readFields(reader: protobuf.Reader, end: number, take: (field: number) => boolean): void {
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (!take(tag >>> 3)) reader.skipType(tag & 7);
  }
}

/** `claims` is the middle part of a token. */
export function encodeSignRequest(claims: string): Buffer {
  const writer = protobuf.Writer.create();
  return Buffer.from(
    writer
      .uint32((1 << 3) | WIRE_BYTES)
      .string(claims)
      .finish(),
  );
}

/** What was signed. */
export function decodeSignResponse(bytes: Uint8Array): SignedParts {
  const reader = protobuf.Reader.create(bytes);
  const parts = { header: "", signature: "" };
  readFields(reader, reader.len, (field) => {
    if (field === 1) parts.header = reader.string();
    else if (field === 2) parts.signature = reader.string();
    else return false;
    return true;
  });
  return parts;
}

/** The keys of a program. */
export function decodeKeysResponse(bytes: Uint8Array): SignerKeys {
  const reader = protobuf.Reader.create(bytes);
  const keys: SignerKey[] = [];
  const result = { keys, knownAt: 0, refreshSeconds: 0 };
  readFields(reader, reader.len, (field) => {
    if (field === 1) keys.push(readKey(reader, reader.uint32() + reader.pos));
    else if (field === 2) result.knownAt = readSeconds(reader, reader.uint32() + reader.pos);
    else if (field === 3) result.refreshSeconds = Number(reader.int64());
    else return false;
    return true;
  });
  return result;
}

/** The longest life of a token, in seconds. */
export function decodeMetadataResponse(bytes: Uint8Array): number {
  const reader = protobuf.Reader.create(bytes);
  return readSeconds(reader, reader.len);
}

function readKey(reader: protobuf.Reader, end: number): SignerKey {
  const key = { name: "", der: NO_BYTES, isHidden: false };
  readFields(reader, end, (field) => {
    if (field === 1) key.name = reader.string();
    else if (field === 2) key.der = reader.bytes();
    else if (field === 3) key.isHidden = reader.bool();
    else return false;
    return true;
  });
  return key;
}

/** Of a message whose first field is a number of seconds. */
function readSeconds(reader: protobuf.Reader, end: number): number {
  let seconds = 0;
  readFields(reader, end, (field) => {
    if (field !== 1) return false;
    seconds = Number(reader.int64());
    return true;
  });
  return seconds;
}
