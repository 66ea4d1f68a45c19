/**
 * A directory of certificates that are issued once and reused: `name.crt` (0644) and `name.key` (0600), each
 * written atomically, the key first. A certificate is reissued if it expires soon, no longer matches the
 * request, or was signed by another CA. A CA is never reissued automatically, since everything depends on it.
 * Certificates from `quorate certs` come without the CA key and are used as they are.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import type { WriteFile } from "@quorate/host/locked-writer";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import { certificatesOf, signingCertificate } from "./ca-bundle.ts";
import type { CertificateFiles, CertificateRequest } from "./certificate-request.ts";
import type { KeyPairFiles } from "./read-pem.ts";

/** Certificates that expire sooner than this are renewed. */
export const RENEW_BEFORE_MS = 30 * 24 * 3_600_000;

/** The text of a file; undefined if it does not exist. */
export async function readIfPresent(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

function covers(certificate: X509Certificate, request: CertificateRequest): boolean {
  const subject = certificate.subject.split("\n");
  if (!subject.includes(`CN=${request.commonName}`)) return false;
  if (!(request.organizations ?? []).every((name) => subject.includes(`O=${name}`))) return false;
  return request.hosts.every((host) =>
    isIP(host) ? certificate.checkIP(host) !== undefined : certificate.checkHost(host) !== undefined,
  );
}

/** The certificates of one directory, issued on first use. */
export class CertificateStore {
  readonly #folder: string;
  readonly #writeFile: WriteFile;

  constructor(folder: string, writeFile: WriteFile = writeFileAtomically) {
    this.#folder = folder;
    this.#writeFile = writeFile;
  }

  paths(name: string): KeyPairFiles {
    return {
      certFile: join(this.#folder, `${name}.crt`),
      keyFile: join(this.#folder, `${name}.key`),
    };
  }

  /**
   * The CA `name`, created if absent. Throws CERTIFICATE_INVALID if its certificate or key is missing or
   * corrupt.
   */
  async ca(name: string, commonName: string): Promise<CertificateFiles> {
    const found = await this.#read(name);
    if (!found) {
      const { issueCa } = await import("./ca.ts");
      return this.#write(name, await issueCa(commonName));
    }
    const problem = this.#problemOf(found, found.key === "");
    if (!problem) return found;
    const { certFile } = this.paths(name);
    const message = `${certFile}: ${problem}: restore it, or remove ${this.#folder} to make all anew`;
    throw new CodedError("CERTIFICATE_INVALID", message);
  }

  /** The certificate `name`, signed by the CA; reused while it matches `request` and does not expire soon. */
  async certificate(
    name: string,
    ca: CertificateFiles,
    request: CertificateRequest,
  ): Promise<CertificateFiles> {
    const found = await this.#read(name);
    if (ca.key === "") return this.#given(name, found, ca);
    if (found && !this.#problemOf(found)) {
      const certificate = new X509Certificate(found.certificate);
      const issuer = signingCertificate(ca);
      const endsInMs = Date.parse(certificate.validTo) - Date.now();
      const isSigned = certificate.verify(issuer.publicKey);
      if (isSigned && endsInMs > RENEW_BEFORE_MS && covers(certificate, request)) return found;
    }
    const { issueCertificate } = await import("./ca.ts");
    return this.#write(name, await issueCertificate(ca, request));
  }

  /** Like `certificate`; undefined if there is neither a CA key nor a provided certificate. */
  async certificateIfPossible(
    name: string,
    ca: CertificateFiles,
    request: CertificateRequest,
  ): Promise<CertificateFiles | undefined> {
    if (ca.key === "" && (await this.#read(name)) === undefined) return undefined;
    return this.certificate(name, ca, request);
  }

  /** A provided certificate. Throws CERTIFICATE_INVALID if it is unusable, since none can be issued here. */
  #given(name: string, found: CertificateFiles | undefined, ca: CertificateFiles): CertificateFiles {
    const { certFile } = this.paths(name);
    const problem = found ? this.#problemOf(found) : "it is missing";
    const isSigned = (pem: string) =>
      certificatesOf(ca.certificate).some(({ publicKey }) => new X509Certificate(pem).verify(publicKey));
    if (found && !problem && isSigned(found.certificate)) return found;
    const message = `${certFile}: ${problem ?? "another CA has signed it"}`;
    throw new CodedError(
      "CERTIFICATE_INVALID",
      `${message}: make it with "quorate certs" where the CA key is, and copy it here`,
    );
  }

  async #read(name: string): Promise<CertificateFiles | undefined> {
    const { certFile, keyFile } = this.paths(name);
    const [certificate, key] = await Promise.all([readIfPresent(certFile), readIfPresent(keyFile)]);
    // A key without its certificate is what a crash between the two writes leaves: nobody has used it yet.
    if (certificate === undefined) return undefined;
    return { certificate, key: key ?? "" };
  }

  #problemOf({ certificate, key }: CertificateFiles, isKeyElsewhere = false): string | undefined {
    try {
      const parsed = signingCertificate({ certificate, key });
      if (!isKeyElsewhere && !parsed.checkPrivateKey(createPrivateKey(key)))
        return "its private key does not belong to it";
      return Date.parse(parsed.validTo) < Date.now() ? "it has expired" : undefined;
    } catch (error) {
      return messageOf(error);
    }
  }

  async #write(name: string, files: CertificateFiles): Promise<CertificateFiles> {
    const { certFile, keyFile } = this.paths(name);
    await this.#writeFile(keyFile, files.key, 0o600);
    await this.#writeFile(certFile, files.certificate, 0o644);
    return files;
  }
}
