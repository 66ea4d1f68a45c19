/**
 * The envelope of snapshots and segments: a stream of frames, each verified before it is used.
 *
 *   object  "QBACKUP" version:u8 keyId:8 salt:16, frames; the key id is zeros without encryption
 *   frame   length:u32 flags:u8 body tag:16; flag 1 marks the last frame, 2 a deflated body
 *
 * The tag is AES-256-GCM's, or without a key the first half of a SHA-256. It covers the object's name and
 * header and the frame's number, so renamed, reordered and truncated objects are detected too. Each object
 * has a key of its own (HKDF of the salt), so the frame's number is a safe nonce.
 */
import { createCipheriv, createDecipheriv, createHash, hkdfSync, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { deflateRaw, inflateRaw } from "node:zlib";
import { CodedError } from "@quorate/base";
import type { Bucket, Chunks } from "../bucket/bucket.ts";
import type { BackupKey } from "./backup-key.ts";

/** A bucket, and the key of its objects. */
export interface Repository {
  readonly bucket: Bucket;
  readonly key: BackupKey | undefined;
}

const MAGIC = Buffer.from("QBACKUP");
const VERSION = 1;
const HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 5;
const TAG_BYTES = 16;
const [LAST, DEFLATED] = [1, 2];
const NO_KEY = "0".repeat(16);
const NOTHING = Buffer.alloc(0);
/** Bound: what a damaged length can make a reader hold; above the largest log entry. */
const FRAME_BYTES_MAX = 2 ** 30;

/** Seals or opens the frames of one object, in order. */
class FrameCipher {
  readonly #context: Buffer;
  readonly #key: Buffer | undefined;
  #count = 0;

  constructor(name: string, header: Buffer, key: BackupKey | undefined) {
    this.#context = Buffer.concat([header, Buffer.from(name)]);
    this.#key = key && Buffer.from(hkdfSync("sha256", key.secret, header, "quorate backup object", 32));
  }

  seal(flags: number, body: Uint8Array): Uint8Array[] {
    const head = Buffer.alloc(FRAME_HEADER_BYTES, flags);
    head.writeUInt32BE(body.length);
    const nonce = this.#nextNonce();
    if (!this.#key) return [head, body, this.#checksum(nonce, head, body)];
    const cipher = createCipheriv("aes-256-gcm", this.#key, nonce);
    const sealed = cipher.setAAD(Buffer.concat([this.#context, head])).update(body);
    cipher.final();
    return [head, sealed, cipher.getAuthTag()];
  }

  /** Undefined if the tag does not match. */
  open(head: Buffer, body: Buffer, tag: Buffer): Buffer | undefined {
    const nonce = this.#nextNonce();
    if (!this.#key) return this.#checksum(nonce, head, body).equals(tag) ? body : undefined;
    const cipher = createDecipheriv("aes-256-gcm", this.#key, nonce, { authTagLength: TAG_BYTES });
    const plain = cipher
      .setAuthTag(tag)
      .setAAD(Buffer.concat([this.#context, head]))
      .update(body);
    try {
      cipher.final();
      return plain;
    } catch {
      return undefined;
    }
  }

  #nextNonce(): Buffer {
    const nonce = Buffer.alloc(12);
    nonce.writeUInt32BE(this.#count++, 8);
    return nonce;
  }

  #checksum(nonce: Buffer, head: Buffer, body: Uint8Array): Buffer {
    const hash = createHash("sha256").update(this.#context).update(nonce).update(head).update(body);
    return hash.digest().subarray(0, TAG_BYTES);
  }
}

/** Stores each chunk as a frame. Deflating runs in the thread pool. */
export function writeObject(
  { bucket, key }: Repository,
  name: string,
  chunks: Chunks,
  { deflate = false } = {},
): Promise<void> {
  const header = Buffer.concat([
    MAGIC,
    Buffer.of(VERSION),
    Buffer.from(key?.id ?? NO_KEY, "hex"),
    randomBytes(16),
  ]);
  const cipher = new FrameCipher(name, header, key);
  async function* frames(): AsyncGenerator<Uint8Array> {
    yield header;
    for await (const chunk of chunks) {
      if (deflate) yield* cipher.seal(DEFLATED, await promisify(deflateRaw)(chunk, { level: 1 }));
      else yield* cipher.seal(0, chunk);
    }
    yield Buffer.concat(cipher.seal(LAST, NOTHING));
  }
  return bucket.put(name, frames());
}

/** The error for an object whose content is not what was written. */
export function objectDamaged(bucket: Bucket, name: string, why: string): CodedError {
  return new CodedError("BACKUP_DAMAGED", `${bucket.url}/${name} is damaged: ${why}`);
}

/** Safety: with a key, an unencrypted object is rejected, or whoever can write the bucket could forge one. */
function checkHeader({ bucket, key }: Repository, name: string, header: Buffer): void {
  if (!header.subarray(0, MAGIC.length).equals(MAGIC))
    throw objectDamaged(bucket, name, "its header is wrong");
  if (header[MAGIC.length] !== VERSION) {
    throw objectDamaged(bucket, name, `its format ${header[MAGIC.length]} is unknown, or of a newer quorate`);
  }
  const id = header.toString("hex", 8, 16);
  if (id === (key?.id ?? NO_KEY)) return;
  const why =
    id === NO_KEY
      ? "is not encrypted: leave out"
      : `is encrypted with the key ${id}${key ? `, not ${key.id}` : ""}: give that key by`;
  throw new CodedError("BACKUP_KEY", `${bucket.url}/${name} ${why} --backup-encryption-key-file`);
}

/**
 * The chunks that `writeObject` was given; `onBytes` counts what is downloaded. Rejects with BACKUP_MISSING,
 * BACKUP_DAMAGED or BACKUP_KEY, naming the object.
 */
export async function* readObject(
  repository: Repository,
  name: string,
  onBytes?: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  const { bucket, key } = repository;
  const source = bucket.get(name)[Symbol.asyncIterator]();
  let rest: Buffer = NOTHING;
  const take = async (length: number): Promise<Buffer> => {
    const parts: Uint8Array[] = [rest];
    for (let held = rest.length; held < length; ) {
      const next = await source.next();
      if (next.done) throw objectDamaged(bucket, name, "it is truncated");
      parts.push(next.value);
      held += next.value.length;
      onBytes?.(next.value.length);
    }
    const all = parts.length > 1 ? Buffer.concat(parts) : rest;
    rest = all.subarray(length);
    return all.subarray(0, length);
  };
  try {
    const header = await take(HEADER_BYTES);
    checkHeader(repository, name, header);
    const cipher = new FrameCipher(name, header, key);
    for (;;) {
      const head = await take(FRAME_HEADER_BYTES);
      const length = head.readUInt32BE();
      const body = length <= FRAME_BYTES_MAX && cipher.open(head, await take(length), await take(TAG_BYTES));
      if (!body) throw objectDamaged(bucket, name, "its checksum does not match its content");
      if (head[4] === LAST) break;
      yield head[4] === DEFLATED ? await promisify(inflateRaw)(body) : body;
    }
    if (rest.length > 0 || !(await source.next()).done)
      throw objectDamaged(bucket, name, "bytes follow its end");
  } finally {
    await source.return?.();
  }
}
