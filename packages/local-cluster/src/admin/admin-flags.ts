/**
 * How the admin commands find the cluster: at `--endpoints` with etcd's API, at `--peer-urls` on the peer
 * port, or in the data directory of a local cluster, which by default is that of the kubeconfig.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { CertificateStore } from "@quorate/cluster-pki/certificate-store";
import { readPemBytes, readTls } from "@quorate/cluster-pki/read-pem";
import type { PeerTls } from "@quorate/replica";
import { list } from "@quorate/server/flag-values";
import type { ClusterAdmin } from "@quorate/store-server/cluster-admin";
import type { PeerAdmin } from "@quorate/store-server/peer-admin";
import type { Command } from "commander";
import type { ClusterLayout } from "../cluster-layout.ts";
import { readLayout } from "../read-layout.ts";
import { type DataDirFlags, describeDataDir, withDataDirFlags } from "./kubeconfig-flags.ts";

/** The flags of every command that connects to a cluster. */
export interface AdminFlags extends DataDirFlags {
  readonly endpoints?: readonly string[];
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly peerUrls?: readonly string[];
  readonly peerCertFile?: string;
  readonly peerKeyFile?: string;
  readonly peerTrustedCaFile?: string;
}

/** Declares them. */
export function withAdminFlags(command: Command): Command {
  return withDataDirFlags(command)
    .option("--endpoints <urls>", "members' client URLs (etcd API)", list)
    .option("--cacert <file>", "CA bundle that verifies the endpoints")
    .option("--cert <file>", "client certificate for the endpoints")
    .option("--key <file>", "its private key")
    .option("--peer-urls <urls>", "members' peer URLs, where no client URL is served", list)
    .option("--peer-cert-file <file>", "a member's certificate for the peer URLs")
    .option("--peer-key-file <file>", "its private key")
    .option("--peer-trusted-ca-file <file>", "CA bundle that verifies the peers");
}

function bad(message: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", message);
}

/**
 * Connects to the cluster that the flags select. Throws BAD_FLAGS, CERTIFICATE_INVALID or CLUSTER_NOT_FOUND,
 * naming the flag that helps.
 */
export async function openAdmin(flags: AdminFlags): Promise<ClusterAdmin> {
  if (flags.endpoints && flags.peerUrls) throw bad("give --endpoints or --peer-urls, not both");
  if (flags.endpoints) return openEtcdAdmin(flags, flags.endpoints);
  const { PeerAdmin } = await import("@quorate/store-server/peer-admin");
  const local = flags.peerUrls && flags.peerCertFile ? undefined : await findLocal(flags.dataDir);
  const peerUrls = flags.peerUrls ?? local?.peerUrls;
  if (!peerUrls || peerUrls.length === 0) {
    throw new CodedError(
      "CLUSTER_NOT_FOUND",
      `${describeDataDir(flags)} holds no cluster of this machine: start one with "quorate cluster", ` +
        "give a member's own data directory as --data-dir, or give --endpoints or --peer-urls",
    );
  }
  const tls = (await readPeerTls(flags)) ?? local?.tls;
  return new PeerAdmin({ peerUrls, tls: peerUrls.some((url) => url.startsWith("https:")) ? tls : undefined });
}

/** Like `openAdmin`, for what etcd's API has no call for. */
export async function openPeerAdmin(flags: AdminFlags): Promise<PeerAdmin> {
  if (flags.endpoints)
    throw bad("this command needs the peer port: give --data-dir or --peer-urls, not --endpoints");
  return (await openAdmin(flags)) as PeerAdmin;
}

async function openEtcdAdmin(flags: AdminFlags, endpoints: readonly string[]): Promise<ClusterAdmin> {
  const { EtcdAdmin } = await import("@quorate/store-server/etcd-admin");
  const { cacert, cert, key } = flags;
  if ((cert === undefined) !== (key === undefined)) throw bad("--cert and --key need each other: give both");
  const isSecure = cacert !== undefined || cert !== undefined;
  const tls = isSecure
    ? {
        ca: cacert ? await readPemBytes(cacert, "--cacert") : undefined,
        ...(cert && key
          ? { cert: await readPemBytes(cert, "--cert"), key: await readPemBytes(key, "--key") }
          : undefined),
      }
    : undefined;
  return new EtcdAdmin({ endpoints, tls });
}

async function readPeerTls(flags: AdminFlags): Promise<PeerTls | undefined> {
  const { peerCertFile, peerKeyFile, peerTrustedCaFile } = flags;
  if (!peerCertFile && !peerKeyFile && !peerTrustedCaFile) return undefined;
  if (!peerCertFile || !peerKeyFile || !peerTrustedCaFile) {
    throw bad("--peer-cert-file, --peer-key-file and --peer-trusted-ca-file need each other: give all three");
  }
  return readTls({ certFile: peerCertFile, keyFile: peerKeyFile, caFile: peerTrustedCaFile }, "peer-");
}

/** The layout of the local cluster that the flags select; undefined if they select remote members. */
export async function findLocalLayout(flags: AdminFlags): Promise<ClusterLayout | undefined> {
  if (flags.endpoints || flags.peerUrls) return undefined;
  return readLayout(flags.dataDir);
}

interface Local {
  readonly peerUrls: readonly string[] | undefined;
  readonly tls: PeerTls | undefined;
}

/** The members that `quorate cluster` keeps in the directory, or the certificates of `quorate serve`'s. */
async function findLocal(dataDirectory: string): Promise<Local | undefined> {
  const layout = await readLayout(dataDirectory);
  if (layout) {
    const tls = await localTls(layout.certificateFolder, layout.members[0]!.name);
    return { peerUrls: layout.members.map(({ peerUrl }) => peerUrl), tls };
  }
  const identity = await readFile(join(dataDirectory, "member.json"), "utf8").catch(() => undefined);
  if (identity === undefined) return undefined;
  const { name } = JSON.parse(identity) as { name: string };
  const reached = await readFile(join(dataDirectory, "peer-urls.json"), "utf8").catch(() => "null");
  const peerUrls = JSON.parse(reached) as readonly string[] | null;
  return { peerUrls: peerUrls ?? undefined, tls: await localTls(join(dataDirectory, "pki"), name) };
}

async function localTls(folder: string, name: string): Promise<PeerTls | undefined> {
  const store = new CertificateStore(folder);
  const { certFile, keyFile } = store.paths(`${name}-peer`);
  const files = [certFile, keyFile, store.paths("peer-ca").certFile];
  const [cert, key, ca] = await Promise.all(files.map((file) => readFile(file).catch(() => undefined)));
  return cert && key && ca ? { cert, key, ca } : undefined;
}
