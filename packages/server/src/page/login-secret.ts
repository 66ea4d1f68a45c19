/**
 * A one-time login, stored as a Secret until it is used: a token, and the hash of the code that redeems it.
 * Any member can redeem it, and only one succeeds.
 *
 *   code of the link: <id>.<secret>   ->   Secret kube-system/quorate-login-<id>
 */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";

/** The namespace of login Secrets. */
export const LOGIN_NAMESPACE = "kube-system";
/** The type of such Secrets. */
export const LOGIN_TYPE = "quorate.io/login";

/** Fields of the Secret's data, decoded. */
export interface LoginData {
  readonly token: string;
  readonly hash: string;
  /** Milliseconds since the epoch. */
  readonly expires: string;
}

const ID_BYTES = 8;
const SECRET_BYTES = 32;

/** A new code, with the id and the hash that are stored. */
export function makeCode(): { readonly code: string; readonly id: string; readonly hash: string } {
  const id = randomBytes(ID_BYTES).toString("hex");
  const secret = randomBytes(SECRET_BYTES).toString("base64url");
  return { code: `${id}.${secret}`, id, hash: hashOf(secret) };
}

/** Its two parts; undefined where it is no code. */
export function readCode(code: unknown): { readonly id: string; readonly secret: string } | undefined {
  const [, id, secret] = (typeof code === "string" && /^([0-9a-f]{16})\.([\w-]{43})$/.exec(code)) || [];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}

/** The name of the Secret. */
export function loginName(id: string): string {
  return `quorate-login-${id}`;
}

/** Whether the code's secret matches a login that has not expired. */
export function opens({ hash, expires }: LoginData, secret: string, nowMs: number): boolean {
  const [given, wanted] = [Buffer.from(hashOf(secret)), Buffer.from(hash)];
  return given.length === wanted.length && timingSafeEqual(given, wanted) && nowMs < Number(expires);
}

function hashOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
