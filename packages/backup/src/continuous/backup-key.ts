/** The key that encrypts a backup. */
import { hkdfSync } from "node:crypto";
import { readFile } from "node:fs/promises";
import { CodedError, messageOf, textOfFile } from "@quorate/base";

/** A key and its public fingerprint. */
export interface BackupKey {
  readonly secret: Buffer;
  /** 16 hexadecimal digits, by which a wrong key is told from damage. */
  readonly id: string;
}

const KEY_BYTES = 32;

/** Undefined without a file. Throws BAD_FLAGS for one that can't be read or holds no key. */
export async function readBackupKey(path: string | undefined): Promise<BackupKey | undefined> {
  if (path === undefined) return undefined;
  const bad = (why: string) => new CodedError("BAD_FLAGS", `--backup-encryption-key-file ${path} ${why}`);
  const bytes = await readFile(path).catch((error: unknown) => {
    throw bad(`can't be read: ${messageOf(error)}`);
  });
  const text = textOfFile(bytes).trim();
  const encoding = /^[0-9a-f]{64}$/i.test(text) ? "hex" : /^[\w+/-]{43}=?$/.test(text) ? "base64" : undefined;
  const secret = encoding ? Buffer.from(text, encoding) : bytes;
  // A short password is not to pass for 32 random bytes.
  if (!encoding && (bytes.length !== KEY_BYTES || /^[\s -~]*$/.test(text))) {
    throw bad(`holds no key of ${KEY_BYTES} bytes: create one with "openssl rand -base64 ${KEY_BYTES}"`);
  }
  return {
    secret,
    id: Buffer.from(hkdfSync("sha256", secret, "", "quorate backup key id", 8)).toString("hex"),
  };
}
