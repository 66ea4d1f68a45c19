/**
 * A kubeconfig for somebody else than the administrator: the administrator's own with another user in it,
 * whose certificate the cluster's authority signs here.
 */
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import { objectIn, objectsIn, stringIn } from "@quorate/object";
import type { CertificateFiles } from "./certificate-request.ts";
import { writeKubeconfig } from "./kubeconfig.ts";

/** Who it is for, and where it goes. */
export interface UserKubeconfigOptions {
  /** The administrator's; the authority lies beside it. */
  readonly kubeconfig: string;
  readonly user: string;
  readonly groups: readonly string[];
  readonly file: string;
}

/**
 * Where `quorate cluster`, `quorate serve` and `quorate certs` keep the authority's key, from the
 * kubeconfig.
 */
const AUTHORITY_FOLDERS = ["pki", "authorities"];
const CONTEXT_PREFIX = "quorate-";

/**
 * Throws NO_AUTHORITY where the authority's key isn't there, BAD_FLAGS where the kubeconfig is none of
 * ours.
 */
export async function writeUserKubeconfig(options: UserKubeconfigOptions): Promise<void> {
  const { kubeconfig, user, groups, file } = options;
  const authority = await readClusterAuthority(dirname(kubeconfig));
  const members = await readMembers(kubeconfig);
  const { issueCertificate } = await import("./authority.ts");
  const request = { commonName: user, organizations: groups, hosts: [], usages: ["clientAuth"] } as const;
  const credentials = await issueCertificate(authority, request);
  await writeKubeconfig({ file, authority: authority.certificate, admin: credentials, user, members });
}

/** The authority with its key; throws NO_AUTHORITY where it does not lie beside the kubeconfig's folder. */
export async function readClusterAuthority(folder: string): Promise<CertificateFiles> {
  for (const place of AUTHORITY_FOLDERS) {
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
    `${join(folder, "pki", "ca.key")} is not there: run this where the cluster's authority is, ` +
      "or name its kubeconfig with --kubeconfig",
  );
}

/**
 * The first cluster has the plain name and is that of the first member. Throws BAD_FLAGS where it is none
 * of ours.
 */
export async function readMembers(file: string): Promise<{ name: string; endpoint: string }[]> {
  const { yamlValues } = await import("@quorate/codec/yaml");
  let value: unknown;
  try {
    [value] = yamlValues(await readFile(file, "utf8"));
  } catch (error) {
    throw new CodedError("BAD_FLAGS", `${file} can't be read as a kubeconfig: ${messageOf(error)}`);
  }
  const members = objectsIn(value, "clusters").flatMap((cluster) => {
    const name = stringIn(cluster, "name");
    const endpoint = stringIn(objectIn(cluster, "cluster"), "server");
    return name.startsWith(CONTEXT_PREFIX) ? [{ name: name.slice(CONTEXT_PREFIX.length), endpoint }] : [];
  });
  if (members.length > 0) return members;
  throw new CodedError(
    "BAD_FLAGS",
    `${file} names no members: give the kubeconfig that the cluster was made with`,
  );
}
