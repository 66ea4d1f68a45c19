/** Reads the PEM files that flags name; fields are named like Node's TLS options. */

import { readFile } from "node:fs/promises";
import { createSecureContext } from "node:tls";
import { CodedError, messageOf, textOfFile } from "@quorate/base";

/** A certificate (with its chain) and its key, as PEM. */
export interface KeyPairPem {
  readonly cert: string;
  readonly key: string;
}

/** A certificate and its key, as PEM files. */
export interface KeyPairFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

/** An SNI certificate. */
export interface NamedKeyPairFiles extends KeyPairFiles {
  /** Absent: those of the certificate. */
  readonly names?: readonly string[];
}

/** The files of one side of mTLS. */
export interface TlsFiles extends KeyPairFiles {
  readonly caFile: string;
}

/** The text of a file, in any usual encoding. Throws CERTIFICATE_INVALID naming flag and file. */
export async function readPem(file: string, flag: string): Promise<string> {
  return textOfFile(await readPemBytes(file, flag)).replace(/\r\n?/g, "\n");
}

/** As `readPem`, for what may be DER. */
export async function readPemBytes(file: string, flag: string): Promise<Buffer> {
  try {
    return await readFile(file);
  } catch (error) {
    throw new CodedError("CERTIFICATE_INVALID", `${flag} ${file} can't be read: ${messageOf(error)}`);
  }
}

/**
 * Certificate, key and CA bundle for client or peer TLS. Throws CERTIFICATE_INVALID if they are unreadable,
 * invalid or mismatched, as in the middle of a rotation.
 */
export async function readTls(
  { certFile, keyFile, caFile }: TlsFiles,
  side: "" | "peer-",
): Promise<KeyPairPem & { readonly ca: string }> {
  const [cert, key, ca] = await Promise.all([
    readPem(certFile, `--${side}cert-file`),
    readPem(keyFile, `--${side}key-file`),
    readPem(caFile, `--${side}trusted-ca-file`),
  ]);
  try {
    createSecureContext({ cert, key, ca });
  } catch (error) {
    const files = [certFile, keyFile, caFile].join(", ");
    throw new CodedError("CERTIFICATE_INVALID", `${files} can't be used together: ${messageOf(error)}`);
  }
  return { cert, key, ca };
}
