/** An arbiter: a replica in the main thread, and nothing else. This file loads nothing of the API server. */

import { join, resolve } from "node:path";
import { CodedError } from "@quorate/base";
import { CertificateStore } from "@quorate/cluster-pki/certificate-store";
import { findCa, findPkiFolder } from "@quorate/cluster-pki/pki-folder";
import type { TlsFiles } from "@quorate/cluster-pki/read-pem";
import { isFile } from "@quorate/host/is-file";
import { LockedWriter } from "@quorate/host/locked-writer";
import { noteLevel } from "@quorate/store-server/note-level";
import { openReplica } from "@quorate/store-server/open-replica";
import { hostOf } from "../flags/complete-join.ts";
import type { ServeFlags } from "../flags/serve-flags.ts";
import type { Logger } from "./member-log.ts";

/** An arbiter whose replica runs. */
export interface RunningArbiter {
  /** Its generated certificates; absent: the operator's own, or none. */
  readonly pkiFolder: string | undefined;
  /** Resolves with the reason when it can't go on. */
  readonly ended: Promise<Error>;
  stop(): Promise<void>;
}

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

async function peerTlsOf(flags: ServeFlags, dataDir: string): Promise<TlsFiles | undefined> {
  const { name, peerCertFile: certFile, peerKeyFile: keyFile, peerTrustedCaFile: caFile } = flags;
  if (certFile && keyFile && caFile) return { certFile, keyFile, caFile };
  if (certFile || keyFile || caFile)
    fail("--peer-cert-file, --peer-key-file and --peer-trusted-ca-file need each other");
  if (!flags.listenPeerUrls.some((url) => url.startsWith("https:"))) return undefined;
  const folder = join(dataDir, "pki");
  const writer = new LockedWriter(dataDir);
  const store = new CertificateStore(folder, writer.write);
  const files = { ...store.paths(`${name}-peer`), caFile: store.paths("peer-ca").certFile };
  const ca = await findCa(folder, "peer-ca");
  if (ca) {
    const hosts = (flags.initialAdvertisePeerUrls ?? flags.listenPeerUrls).map(hostOf);
    const request = { commonName: name, hosts, usages: ["serverAuth", "clientAuth"] } as const;
    await store.certificate(`${name}-peer`, ca, request).finally(() => writer.close());
  } else if (!(await isFile(files.certFile))) {
    fail(`${files.certFile} does not exist: use "quorate member invite --arbiter" or "quorate certs"`);
  }
  return files;
}

/** `flags` has only those of the member, the join and the log. */
export async function startArbiter(flags: ServeFlags, log: Logger): Promise<RunningArbiter> {
  const { name, initialCluster, heartbeatInterval, electionTimeout } = flags;
  if (!initialCluster?.includes(",")) fail("--arbiter needs other members: give --join or --initial-cluster");
  if (electionTimeout !== undefined && electionTimeout < 5 * heartbeatInterval) {
    fail(`--election-timeout ${electionTimeout} must be at least five times --heartbeat-interval`);
  }
  const dataDir = resolve(flags.dataDir ?? `${name}.quorate`);
  const peerTls = await peerTlsOf(flags, dataDir);
  const pkiFolder = findPkiFolder(name, peerTls?.certFile);
  const ended = Promise.withResolvers<Error>();
  const open = await openReplica(
    {
      isArbiter: true,
      dataDir,
      name,
      initialCluster,
      initialClusterState: flags.initialClusterState,
      initialClusterToken: flags.initialClusterToken,
      promoteWhenReady: flags.promoteWhenReady,
      listenPeerUrls: flags.listenPeerUrls,
      peerTls,
      pki: pkiFolder === undefined ? undefined : { folder: pkiFolder, requiredFlags: [] },
      heartbeatMs: heartbeatInterval,
      electionMs: electionTimeout,
      snapshotCount: flags.snapshotCount,
      // Its followers need its log only for the moment after an election.
      catchUpEntries: flags.snapshotCount,
      quotaBytes: flags.quotaBackendBytes || undefined,
    },
    { note: (line) => log[noteLevel(line)]({ part: "replica" }, line), failed: ended.resolve },
  );
  return { pkiFolder, ended: ended.promise, stop: () => open.stop({ transferLeadership: true }) };
}
