/**
 * Password hashing as in etcd: bcrypt at --bcrypt-cost, run on the thread pool. So the users of a backup can
 * log in wherever it is restored, on etcd or on Quorate. The scrypt hashes of 0.1.0, which embed their
 * parameters, still verify.
 */
import { scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import { CodedError } from "@quorate/base";

const derive = promisify<string, Buffer, number, { N: number; r: number; p: number }, Buffer>(scrypt);

/** etcd's --bcrypt-cost. */
const BCRYPT_COST = 10;
/** bcrypt ignores the bytes of a password beyond this. */
const PASSWORD_BYTES_MAX = 72;
/** Bound: the highest cost that a stored hash may demand. */
const BCRYPT_COST_MAX = 20;
const SCRYPT_N_MAX = 2 ** 17;

/** The library is native and rarely needed: it is loaded by the first password. */
function bcrypt(): Promise<typeof import("@node-rs/bcrypt")> {
  return import("@node-rs/bcrypt");
}

/** Hashes and verifies passwords. A port, because the simulator can't wait for the thread pool. */
export interface PasswordHasher {
  hash(password: string): Promise<string>;
  verify(password: string, hash: string): Promise<boolean>;
}

/** `hashPassword` at this cost, and `isPassword`. */
export function bcryptPasswords(cost?: number): PasswordHasher {
  return { hash: (password) => hashPassword(password, cost), verify: isPassword };
}

/** The hash to store. Throws PASSWORD_TOO_LONG, like etcd. */
export async function hashPassword(password: string, cost = BCRYPT_COST): Promise<string> {
  if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
    throw new CodedError("PASSWORD_TOO_LONG", `bcrypt: password length exceeds ${PASSWORD_BYTES_MAX} bytes`);
  }
  return (await bcrypt()).hash(password, { cost, version: "2a" });
}

/** Whether the password is the one that was hashed. */
export async function isPassword(password: string, hash: string): Promise<boolean> {
  if (hash.startsWith("scrypt$")) return isScryptPassword(password, hash);
  const cost = /^\$2[abxy]\$(\d\d)\$/.exec(hash)?.[1];
  // Compat: like Go's bcrypt, never match a truncated password.
  if (!cost || Number(cost) > BCRYPT_COST_MAX || Buffer.byteLength(password) > PASSWORD_BYTES_MAX)
    return false;
  return (await bcrypt()).verify(password, hash);
}

async function isScryptPassword(password: string, hash: string): Promise<boolean> {
  const [, n, r, p, salt, key] = hash.split("$");
  const cost = { N: Number(n), r: Number(r), p: Number(p) };
  if (!salt || !key || !(cost.N <= SCRYPT_N_MAX) || !(cost.r <= 16) || !(cost.p <= 4)) return false;
  const wanted = Buffer.from(key, "base64");
  const found = await derive(password, Buffer.from(salt, "base64"), wanted.length, cost);
  return timingSafeEqual(found, wanted);
}
