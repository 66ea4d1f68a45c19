/**
 * A kubeconfig for another user: the administrator's servers, with a new client certificate from the
 * cluster's CA.
 */
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CodedError } from "@quorate/base";
import { readKubeconfigMembers } from "@quorate/client/kubeconfig";
import type { CertificateFiles } from "./certificate-request.ts";
import { writeKubeconfig } from "./kubeconfig.ts";

/** The user and the output file. */
export interface UserKubeconfigOptions {
  /** The administrator's kubeconfig; the CA is stored next to it. */
  readonly kubeconfig: string;
  readonly user: string;
  readonly groups: readonly string[];
  readonly file: string;
}

/** Where `quorate cluster`, `serve` and `certs` store the CA key, relative to the kubeconfig. */
const CA_FOLDERS = ["pki", "authorities"];

/**
 * Resolves with the new certificate as PEM. Throws NO_AUTHORITY without the CA key, and BAD_FLAGS if the
 * kubeconfig names no members.
 */
export async function writeUserKubeconfig(options: UserKubeconfigOptions): Promise<string> {
  const { kubeconfig, user, groups, file } = options;
  const authority = await readClusterCa(dirname(kubeconfig));
  const members = await readKubeconfigMembers(kubeconfig);
  if (members.length === 0) {
    const fix = "give the kubeconfig that the cluster was made with";
    throw new CodedError("BAD_FLAGS", `${kubeconfig} names no members: ${fix}`);
  }
  const { issueCertificate } = await import("./ca.ts");
  const request = { commonName: user, organizations: groups, hosts: [], usages: ["clientAuth"] } as const;
  const credentials = await issueCertificate(authority, request);
  await writeKubeconfig({ file, authority: authority.certificate, admin: credentials, user, members });
  return credentials.certificate;
}

/** The cluster's CA with its key; throws NO_AUTHORITY if it is not in the kubeconfig's folder. */
export async function readClusterCa(folder: string): Promise<CertificateFiles> {
  for (const place of CA_FOLDERS) {
    try {
      const [certificate, key] = await Promise.all(
        ["ca.crt", "ca.key"].map((name) => readFile(join(folder, place, name), "utf8")),
      );
      return { certificate: certificate!, key: key! };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }
  throw new CodedError(
    "NO_AUTHORITY",
    `${join(folder, "pki", "ca.key")} is not there: run this where the cluster's CA key is, ` +
      "or name its kubeconfig with --kubeconfig",
  );
}
