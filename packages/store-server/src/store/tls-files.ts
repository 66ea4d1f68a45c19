/** Reads the files of a TlsConfig, and generates the certificate for --auto-tls and --peer-auto-tls. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import { type KeyPairPem, readPem, readPemBytes } from "@quorate/cluster-pki/read-pem";
import type { ClientTls } from "@quorate/etcd-api";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import type { PeerTls } from "@quorate/replica";
import type { StoreLog } from "./store-log.ts";
import type { TlsConfig } from "./tls-config.ts";

const DAY_MS = 24 * 3_600_000;

async function readPair(certFile: string, keyFile: string, prefix: string): Promise<KeyPairPem> {
  const cert = await readPem(certFile, `--${prefix}cert-file`);
  const key = await readPem(keyFile, `--${prefix}key-file`);
  let isPair: boolean;
  try {
    isPair = new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch (error) {
    const files = `--${prefix}cert-file ${certFile} and --${prefix}key-file ${keyFile}`;
    throw new CodedError("CERTIFICATE_INVALID", `${files} must be PEM: ${messageOf(error)}`);
  }
  if (isPair) return { cert, key };
  throw new CodedError(
    "CERTIFICATE_INVALID",
    `tls: private key does not match public key: --${prefix}key-file ${keyFile} is not that of ${certFile}`,
  );
}

/** The serial numbers in a certificate revocation list (CRL), PEM or DER. */
async function readRevoked(path: string, flag: string): Promise<string[]> {
  const bytes = await readPemBytes(path, flag);
  const { revokedSerials } = await import("@quorate/pki");
  try {
    return revokedSerials(bytes);
  } catch (error) {
    throw new CodedError("CERTIFICATE_INVALID", `${flag} ${path} is no revocation list: ${messageOf(error)}`);
  }
}

/** The self-signed key pair in `folder`, generated for `hosts` if absent. */
async function selfSignedPair(
  folder: string,
  hosts: readonly string[],
  years: number,
  log: StoreLog,
): Promise<KeyPairPem> {
  const [certFile, keyFile] = [join(folder, "cert.pem"), join(folder, "key.pem")];
  const found = await Promise.all([readFile(certFile, "utf8"), readFile(keyFile, "utf8")]).catch(
    () => undefined,
  );
  if (found) return { cert: found[0], key: found[1] };
  const { issueSelfSigned } = await import("@quorate/cluster-pki/self-signed-certificate");
  const until = new Date(Date.now() + years * 365 * DAY_MS);
  log.warn("automatically generate certificates", { "certificate-validity-bound-not-after": until });
  const { certificate, key } = await issueSelfSigned(hosts, until);
  await writeFileAtomically(keyFile, key, 0o600);
  await writeFileAtomically(certFile, certificate, 0o644);
  log.info("created cert file", { path: certFile });
  return { cert: certificate, key };
}

function hostsOf(urls: readonly string[]): string[] {
  return urls
    .map((url) => URL.parse(url)?.hostname.replace(/^\[|\]$/g, "") ?? "")
    .filter((host) => host !== "");
}

/**
 * The TLS of the client addresses; undefined if there is none. Throws CERTIFICATE_INVALID naming flag and
 * file.
 */
export async function readClientTls(
  config: TlsConfig,
  options: { readonly folder: string; readonly urls: readonly string[]; readonly log: StoreLog },
): Promise<ClientTls | undefined> {
  const { certFile, keyFile, caFile, crlFile, clientCertAuth, maxVersion, ciphers } = config;
  if (certFile && config.auto) options.log.warn("ignoring client auto TLS since certs given");
  let pair: KeyPairPem | undefined;
  if (certFile) pair = await readPair(certFile, keyFile!, "");
  else if (config.auto) {
    pair = await selfSignedPair(options.folder, hostsOf(options.urls), config.validityYears, options.log);
  }
  if (!pair) return undefined;
  return {
    ...pair,
    clientCa: caFile ? await readPem(caFile, "--trusted-ca-file") : undefined,
    revokedSerials: crlFile ? await readRevoked(crlFile, "--client-crl-file") : undefined,
    allowedHostnames: config.allowedHostnames.length > 0 ? config.allowedHostnames : undefined,
    // As in etcd, a trusted CA makes client certificates mandatory, with or without --client-cert-auth.
    requireClientCertificate: clientCertAuth || caFile !== undefined,
    minVersion: config.minVersion,
    maxVersion,
    ciphers,
  };
}

/** The TLS between members; undefined if there is none. Throws CERTIFICATE_INVALID naming flag and file. */
export async function readPeerTls(
  config: TlsConfig,
  options: { readonly folder: string; readonly urls: readonly string[]; readonly log: StoreLog },
): Promise<PeerTls | undefined> {
  const { certFile, keyFile, caFile, crlFile, clientCertFile, clientKeyFile, maxVersion, ciphers } = config;
  const versions = {
    minVersion: config.minVersion,
    maxVersion,
    ciphers,
  };
  if (!certFile) {
    if (!config.auto) return undefined;
    const pair = await selfSignedPair(
      options.folder,
      hostsOf(options.urls),
      config.validityYears,
      options.log,
    );
    return { ...pair, selfSigned: true, ...versions };
  }
  if (config.auto) options.log.warn("ignoring peer auto TLS since certs given");
  const pair = await readPair(certFile, keyFile!, "peer-");
  const client =
    clientCertFile && clientKeyFile
      ? await readPair(clientCertFile, clientKeyFile, "peer-client-")
      : undefined;
  return {
    ...pair,
    client,
    ca: caFile ? await readPem(caFile, "--peer-trusted-ca-file") : undefined,
    revokedSerials: crlFile ? await readRevoked(crlFile, "--peer-crl-file") : undefined,
    allowedNames: config.allowedNames,
    allowedHostnames: config.allowedHostnames,
    ...versions,
  };
}
