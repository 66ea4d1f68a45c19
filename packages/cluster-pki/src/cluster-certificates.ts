/**
 * The PKI of a cluster: one CA for the API server and its clients, one for peers (a user's client certificate
 * must never be accepted on a peer port), one for front proxies, which may assert any user, the
 * administrator's certificate, and the service account signing key.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { KUBELET_CLIENT } from "@quorate/auth/kubelet-client";
import type { WriteFile } from "@quorate/host/locked-writer";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import { CertificateStore } from "./certificate-store.ts";
import type { KeyPairFiles, TlsFiles } from "./read-pem.ts";

/** The in-cluster DNS names of the API server. */
const SERVICE_HOSTS = [
  "kubernetes",
  "kubernetes.default",
  "kubernetes.default.svc",
  "kubernetes.default.svc.cluster.local",
];
/** The common name of the API server's client certificate for aggregated API servers. */
const FRONT_PROXY = "front-proxy-client";
const LOOPBACK_HOSTS = ["localhost", "127.0.0.1", "::1"];

/** The directory and the members. */
export interface ClusterCertificatesOptions {
  readonly folder: string;
  readonly members: readonly {
    readonly name: string;
    /** Addresses and names under which clients and the other members reach it, besides loopback. */
    readonly hosts: readonly string[];
  }[];
  /** The address of the `kubernetes` service. */
  readonly serviceAddress: string;
  /** Writes the files; atomically by default. */
  readonly writeFile?: WriteFile;
}

/** The paths of all files, and the administrator's credentials as PEM for a kubeconfig. */
export interface ClusterCertificates {
  readonly caFile: string;
  readonly authority: string;
  readonly peerCaFile: string;
  /** The front proxy client certificate for aggregated API servers, and its CA. */
  readonly frontProxy: TlsFiles & { readonly commonName: string };
  /** The client certificate for kubelets; absent if none was provided and the CA key is elsewhere. */
  readonly kubeletClient?: KeyPairFiles;
  readonly serviceAccountKeyFile: string;
  readonly serviceAccountPublicKeyFile: string;
  readonly admin: { readonly certificate: string; readonly key: string };
  /** In the order of the members. */
  readonly members: readonly { readonly serving: KeyPairFiles; readonly peer: KeyPairFiles }[];
}

async function ensureServiceAccountKey(
  folder: string,
  writeFile: WriteFile,
): Promise<[privateFile: string, publicFile: string]> {
  const [privateFile, publicFile] = [
    join(folder, "service-account.key"),
    join(folder, "service-account.pub"),
  ];
  const found = await readFile(privateFile, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error;
  });
  const key = found
    ? createPrivateKey(found)
    : generateKeyPairSync("ec", { namedCurve: "prime256v1" }).privateKey;
  if (!found) await writeFile(privateFile, key.export({ type: "sec1", format: "pem" }).toString(), 0o600);
  const publicPem = createPublicKey(key).export({ type: "spki", format: "pem" }).toString();
  const publicFound = await readFile(publicFile, "utf8").catch(() => undefined);
  if (publicFound !== publicPem) await writeFile(publicFile, publicPem, 0o644);
  return [privateFile, publicFile];
}

/** Issues missing certificates and renews those that expire soon. */
export async function ensureClusterCertificates(
  options: ClusterCertificatesOptions,
): Promise<ClusterCertificates> {
  const { folder, serviceAddress, writeFile = writeFileAtomically } = options;
  const store = new CertificateStore(folder, writeFile);
  const authority = await store.ca("ca", "quorate-ca");
  const peerCa = await store.ca("peer-ca", "quorate-peer-ca");
  const admin = await store.certificate("admin", authority, {
    commonName: "quorate-admin",
    organizations: ["system:masters"],
    hosts: [],
    usages: ["clientAuth"],
  });
  const proxyCa = await store.ca("front-proxy-ca", "quorate-front-proxy-ca");
  await store.certificate(FRONT_PROXY, proxyCa, {
    commonName: FRONT_PROXY,
    hosts: [],
    usages: ["clientAuth"],
  });
  const kubeletClient = await store.certificateIfPossible(KUBELET_CLIENT.user, authority, {
    commonName: KUBELET_CLIENT.user,
    organizations: [KUBELET_CLIENT.group],
    hosts: [],
    usages: ["clientAuth"],
  });
  const members: { serving: KeyPairFiles; peer: KeyPairFiles }[] = [];
  for (const { name, hosts } of options.members) {
    const reached = [...new Set([...LOOPBACK_HOSTS, ...hosts])];
    await store.certificate(`${name}-apiserver`, authority, {
      commonName: "kube-apiserver",
      hosts: [...reached, ...SERVICE_HOSTS, serviceAddress],
      usages: ["serverAuth"],
    });
    await store.certificate(`${name}-peer`, peerCa, {
      commonName: name,
      hosts: reached,
      usages: ["serverAuth", "clientAuth"],
    });
    members.push({ serving: store.paths(`${name}-apiserver`), peer: store.paths(`${name}-peer`) });
  }
  const [serviceAccountKeyFile, serviceAccountPublicKeyFile] = await ensureServiceAccountKey(
    folder,
    writeFile,
  );
  return {
    caFile: store.paths("ca").certFile,
    authority: authority.certificate,
    peerCaFile: store.paths("peer-ca").certFile,
    frontProxy: {
      ...store.paths(FRONT_PROXY),
      caFile: store.paths("front-proxy-ca").certFile,
      commonName: FRONT_PROXY,
    },
    kubeletClient: kubeletClient && store.paths(KUBELET_CLIENT.user),
    serviceAccountKeyFile,
    serviceAccountPublicKeyFile,
    admin,
    members,
  };
}
