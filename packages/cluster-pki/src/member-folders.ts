/**
 * Certificates for members on machines of their own: one folder per member, which becomes its data directory,
 * with all that it needs, and by default no CA key.
 *
 *   OUT/kubeconfig          the administrator's, with one context per member
 *   OUT/authorities/        the CAs with their keys, the administrator, the service accounts' key
 *   OUT/m1/pki/ca.crt ...   what `quorate serve --data-dir` finds by itself
 */
import { copyFile, mkdir, rename } from "node:fs/promises";
import { basename, join } from "node:path";
import { kubernetesServiceAddress } from "@quorate/registry/service-address";
import { ensureClusterCertificates } from "./cluster-certificates.ts";
import { writeKubeconfig } from "./kubeconfig.ts";
import { CA_NAMES, markCasShared } from "./pki-folder.ts";

/** A member and the names and addresses under which it is reached. */
export interface MemberPlace {
  readonly name: string;
  readonly hosts: readonly string[];
}

/** The members and the output directory. */
export interface MemberFoldersOptions {
  readonly folder: string;
  readonly members: readonly (MemberPlace & { readonly endpoint: string })[];
  readonly serviceRange: string;
  /** Gives each member the CA keys, with which it renews its certificates and serves joins. */
  readonly withCaKeys?: boolean;
}

/** Issues missing certificates and renews those that expire soon. Resolves with the kubeconfig's path. */
export async function makeMemberFolders({
  folder,
  members,
  serviceRange,
  withCaKeys = false,
}: MemberFoldersOptions): Promise<string> {
  const authorities = join(folder, "authorities");
  const made = await ensureClusterCertificates({
    folder: authorities,
    members,
    serviceAddress: kubernetesServiceAddress(serviceRange),
  });
  const shared = [
    made.caFile,
    made.peerCaFile,
    made.frontProxy.caFile,
    made.frontProxy.certFile,
    made.frontProxy.keyFile,
    made.kubeletClient!.certFile,
    made.kubeletClient!.keyFile,
    made.serviceAccountKeyFile,
    made.serviceAccountPublicKeyFile,
    join(authorities, "admin.crt"),
    join(authorities, "admin.key"),
    ...(withCaKeys ? CA_NAMES.map((name) => join(authorities, `${name}.key`)) : []),
  ];
  for (const [index, { name }] of members.entries()) {
    const { serving, peer } = made.members[index]!;
    const target = join(folder, name, "pki");
    await mkdir(target, { recursive: true, mode: 0o700 });
    if (withCaKeys) await markCasShared(target);
    const own = [serving.keyFile, serving.certFile, peer.keyFile, peer.certFile];
    for (const file of [...shared, ...own]) await copyWhole(file, join(target, basename(file)));
  }
  const kubeconfig = join(folder, "kubeconfig");
  const { authority, admin } = made;
  await writeKubeconfig({ file: kubeconfig, authority, admin, members });
  return kubeconfig;
}

/** Copies atomically, with the file's mode. */
async function copyWhole(from: string, to: string): Promise<void> {
  const partial = `${to}.tmp`;
  await copyFile(from, partial);
  await rename(partial, to);
}
