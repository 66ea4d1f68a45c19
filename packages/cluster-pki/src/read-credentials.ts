/** Reads and validates the PEM files that flags name, before anything listens. */
import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { NamedCertificate } from "@quorate/apiserver";
import type { RequestHeaderSettings } from "@quorate/auth";
import { CodedError, messageOf } from "@quorate/base";
import { decodePemFile, encodePem } from "@quorate/pki";
import type { KeyPairFiles, NamedKeyPairFiles } from "./read-pem.ts";
import { type KeyPairPem, readPem } from "./read-pem.ts";

export type { KeyPairPem } from "./read-pem.ts";

function invalid(message: string): CodedError {
  return new CodedError("CERTIFICATE_INVALID", message);
}

function parseCertificate(pem: string, file: string, flag: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (error) {
    throw invalid(`${flag} ${file} holds no PEM certificate (${messageOf(error)}): give one that does`);
  }
}

function checkValidity(certificate: X509Certificate, file: string, flag: string): void {
  if (Date.parse(certificate.validTo) > Date.now()) return;
  throw invalid(`${flag} ${file} has expired on ${certificate.validTo}: give a newer certificate`);
}

/**
 * `flags` are the names under which the two files were given. Throws CERTIFICATE_INVALID naming file and fix.
 */
export async function readKeyPair(
  { certFile, keyFile }: KeyPairFiles,
  flags: readonly [certificate: string, key: string],
): Promise<KeyPairPem> {
  const cert = await readPem(certFile, flags[0]);
  const key = await readPem(keyFile, flags[1]);
  const certificate = parseCertificate(cert, certFile, flags[0]);
  checkValidity(certificate, certFile, flags[0]);
  let isPair: boolean;
  try {
    isPair = certificate.checkPrivateKey(createPrivateKey(key));
  } catch (error) {
    throw invalid(
      `${flags[1]} ${keyFile} holds no PEM private key (${messageOf(error)}): give one that does`,
    );
  }
  if (!isPair) {
    throw invalid(`${flags[1]} ${keyFile} does not belong to ${certFile}: give the key of that certificate`);
  }
  return { cert, key };
}

const SNI_FLAG = "--tls-sni-cert-key";
const HOST_NAME = /^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

/** An SNI certificate. Throws CERTIFICATE_INVALID naming file and fix. */
export async function readNamedKeyPair(files: NamedKeyPairFiles): Promise<NamedCertificate> {
  const pair = await readKeyPair(files, [SNI_FLAG, SNI_FLAG]);
  return { ...pair, names: files.names ?? namesOf(pair.cert), isExplicit: files.names !== undefined };
}

/** The DNS names of a certificate; SNI carries no IP addresses. */
function namesOf(pem: string): readonly string[] {
  const { subject = "", subjectAltName = "" } = new X509Certificate(pem);
  const common = /^CN=(.*)$/m.exec(subject)?.[1] ?? "";
  const others = subjectAltName.split(", ").flatMap((name) => /^DNS:(.*)$/.exec(name)?.[1] ?? []);
  const isHost = (name: string) => name === "*" || (HOST_NAME.test(name) && isIP(name) === 0);
  return [...(isHost(common) ? [common] : []), ...others];
}

/** A CA bundle with at least one unexpired CA. Throws CERTIFICATE_INVALID naming file and fix. */
export async function readCaBundle(file: string, flag: string): Promise<string> {
  const pem = await readPem(file, flag);
  const ends = parseBundle(pem, file, flag);
  const last = ends.reduce((a, b) => (Date.parse(b.validTo) > Date.parse(a.validTo) ? b : a));
  checkValidity(last, file, flag);
  return pem;
}

/** At least one certificate. */
function parseBundle(pem: string, file: string, flag: string): X509Certificate[] {
  let parts: string[];
  try {
    parts = certificateBlocks(pem);
  } catch (error) {
    throw invalid(`${flag} ${file}: ${messageOf(error)}: repair or remove it`);
  }
  return (parts.length === 0 ? [pem] : parts).map((part) => parseCertificate(part, file, flag));
}

function certificateBlocks(pem: string): string[] {
  return decodePemFile(pem).flatMap(({ type, bytes }) =>
    type.endsWith("CERTIFICATE") ? encodePem(type, bytes) : [],
  );
}

/**
 * The front proxy (requestheader) CA bundle. It must not overlap the client CA bundle unless allowed names
 * are given. Throws CERTIFICATE_INVALID naming file and fix.
 */
export async function readProxyCaBundle(
  { caFile, allowedNames }: RequestHeaderSettings,
  clientCa: string,
): Promise<string> {
  const flag = "--requestheader-client-ca-file";
  const pem = await readCaBundle(caFile, flag);
  const ofUsers = new Set(
    certificateBlocks(clientCa).map((part) => new X509Certificate(part).fingerprint256),
  );
  const isShared = certificateBlocks(pem).some((part) =>
    ofUsers.has(new X509Certificate(part).fingerprint256),
  );
  // Safety: any user could impersonate any other.
  if (isShared && allowedNames.length === 0) {
    const fix = "give --requestheader-allowed-names, since it also signs users' certificates";
    throw invalid(`${flag} ${caFile} shares a CA with --client-ca-file: ${fix}`);
  }
  return pem;
}

/** PEM texts of the keys of service account tokens. */
export interface ServiceAccountKeys {
  readonly signingKey: string;
  /** Keys that verify only. */
  readonly otherKeys: readonly string[];
}

/** The files of the service account keys. */
export interface TokenKeyFiles {
  readonly signingKeyFile: string;
  readonly keyFiles: readonly string[];
}

/** Throws CERTIFICATE_INVALID naming flag, file and fix. */
export async function readServiceAccountKeys(files: TokenKeyFiles): Promise<ServiceAccountKeys> {
  const { signingKeyFile, keyFiles } = files;
  const signingKey = await readKey(signingKeyFile, "--service-account-signing-key-file", createPrivateKey);
  const otherKeys = await Promise.all(
    keyFiles.map((file) => readKey(file, "--service-account-key-file", createPublicKey)),
  );
  return { signingKey, otherKeys };
}

async function readKey(file: string, flag: string, parse: (pem: string) => KeyObject): Promise<string> {
  const pem = await readPem(file, flag);
  try {
    parse(pem);
  } catch (error) {
    throw invalid(`${flag} ${file} holds no PEM key for it (${messageOf(error)}): give one that does`);
  }
  return pem;
}

/** Whether a CA of the bundle signed a certificate of the chain. Both are PEM. */
export function isSignedBy(chain: string, caBundle: string): boolean {
  const keys = certificateBlocks(caBundle).map((part) => new X509Certificate(part).publicKey);
  return certificateBlocks(chain).some((part) => keys.some((key) => new X509Certificate(part).verify(key)));
}
