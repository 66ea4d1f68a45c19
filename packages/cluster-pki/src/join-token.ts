/** A join token: `<id>.<secret>.<pin>`. The pin is the SHA-256 of the peer CA's public key, as in kubeadm. */
import { createHash, randomBytes, timingSafeEqual, type X509Certificate } from "node:crypto";
import { CodedError } from "@quorate/base";
import { certificatesOf, signingCertificate } from "./ca-bundle.ts";
import type { CertificateFiles } from "./certificate-request.ts";

/** The parts of a token, in hexadecimal. */
export interface JoinToken {
  readonly id: string;
  readonly secret: string;
  readonly pin: string;
}

function pinOf({ publicKey }: X509Certificate): string {
  return createHash("sha256")
    .update(publicKey.export({ type: "spki", format: "der" }))
    .digest("hex");
}

/** 128 random bits. */
export function newSecret(): string {
  return randomBytes(16).toString("hex");
}

/** What is stored in place of a secret. */
export function hashSecret(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

/** Compares in constant time. */
export function matchesHash(secret: string, hash: string): boolean {
  return timingSafeEqual(Buffer.from(hashSecret(secret)), Buffer.from(hash));
}

/** A new token for the cluster of that peer CA. */
export function newJoinToken(peerCa: CertificateFiles): JoinToken {
  return { id: randomBytes(4).toString("hex"), secret: newSecret(), pin: pinOf(signingCertificate(peerCa)) };
}

/** The token as it is typed. */
export function formatJoinToken({ id, secret, pin }: JoinToken): string {
  return `${id}.${secret}.${pin}`;
}

/** Throws BAD_FLAGS, without repeating the text. */
export function parseJoinToken(text: string): JoinToken {
  const [, id, secret, pin] = /^([0-9a-f]{8})\.([0-9a-f]{32})\.([0-9a-f]{64})$/.exec(text.trim()) ?? [];
  if (id && secret && pin) return { id, secret, pin };
  throw new CodedError("BAD_FLAGS", '--join-token is malformed: copy all of it from "quorate member invite"');
}

/** The CA of a bundle that the token pins, as PEM. Safety: the rest of the bundle must not be trusted. */
export function findPinnedCa(bundle: string, { pin }: JoinToken): string | undefined {
  return certificatesOf(bundle)
    .find((one) => pinOf(one) === pin)
    ?.toString();
}
