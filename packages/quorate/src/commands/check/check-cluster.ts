/** The work of `quorate check`. It writes only into a temporary directory, which it removes. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openSnapshotKeys } from "@quorate/backup/snapshot-keys";
import { CodedError, messageOf } from "@quorate/base";
import { keySourceOf, type StoredObjectsReport } from "@quorate/registry/check-stored-objects";
import { type DryRun, dryRun, readAllObjects } from "@quorate/server/dry-run";
import { ENDPOINT_FLAGS, openExternalEtcd } from "@quorate/store-server/external-etcd";
import { checkStoreSettings } from "@quorate/store-server/store-settings";
import type { CommandLine } from "./command-lines.ts";
import { type FlagFinding, findRejectedFlags } from "./rejected-flags.ts";

/** Where the stored objects are; with neither a snapshot nor endpoints they are not checked. */
export interface StoreFlags {
  readonly snapshot?: string;
  readonly skipHashCheck?: boolean;
  readonly endpoints?: string[];
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** What `-o json` prints. */
export interface CheckReport {
  /** No flag is rejected, and no object is unreadable. */
  readonly safe: boolean;
  readonly programs: readonly (Pick<CommandLine, "program" | "source"> & {
    readonly flags: readonly FlagFinding[];
  })[];
  readonly objects?: StoredObjectsReport;
}

/** Objects are read with the settings of the first kube-apiserver. Rejects if they can't be read at all. */
export async function checkCluster(lines: readonly CommandLine[], store: StoreFlags): Promise<CheckReport> {
  const scratch = await mkdtemp(join(tmpdir(), "quorate-check-"));
  try {
    const programs: CheckReport["programs"][number][] = [];
    let member: DryRun | undefined;
    for (const { program, source, args, environment } of lines) {
      const directory = join(scratch, String(programs.length));
      const { findings, accepted } = await findRejectedFlags<Partial<DryRun>>(args, async (rest) =>
        program === "etcd"
          ? { ignored: await checkStoreSettings(rest, environment, directory) }
          : dryRun(rest, directory),
      );
      for (const [flag, reason] of accepted?.ignored ?? [])
        findings.push({ flag, result: "ignored", reason });
      for (const reason of accepted?.options?.warnings ?? [])
        findings.push({ flag: /--[\w-]+/.exec(reason)?.[0] ?? "", result: "warning", reason });
      if (accepted?.options) member ??= accepted as DryRun;
      programs.push({ program, source, flags: findings });
    }
    const objects = await readObjects(store, member);
    const isRejected = programs.some(({ flags }) => flags.some(({ result }) => result === "rejected"));
    return { safe: !isRejected && !objects?.unreadable.length, programs, objects };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

async function readObjects(store: StoreFlags, member?: DryRun): Promise<StoredObjectsReport | undefined> {
  const { snapshot, endpoints } = store;
  if (snapshot === undefined && endpoints === undefined) return undefined;
  const settings = member?.options.apiServer;
  const report = await (snapshot === undefined
    ? readEndpoints(store, member)
    : readAllObjects(() => openSnapshotKeys(snapshot, store), settings));
  if (report.readable + report.unreadable.length > 0) return report;
  throw new CodedError(
    "NO_OBJECTS",
    `${snapshot ?? endpoints} has no Kubernetes objects below ${settings?.keyPrefix ?? "/registry"}: ` +
      "give the cluster's own store, and its kube-apiserver manifest for --etcd-prefix",
  );
}

async function readEndpoints(store: StoreFlags, member?: DryRun): Promise<StoredObjectsReport> {
  const { endpoints: servers = [], cacert: caFile, cert: certFile, key: keyFile } = store;
  const isPlain = servers.every((server) => server.startsWith("http:"));
  const ofManifest = isPlain ? undefined : member?.options.externalStore;
  const given = { ...(caFile && { caFile }), ...(certFile && { certFile, keyFile }) };
  const kv = await openExternalEtcd({ ...ofManifest, ...given, servers }, ENDPOINT_FLAGS);
  const open = (root: string) =>
    keySourceOf(kv, root).catch((error: unknown) => {
      throw new CodedError("UNAVAILABLE", `--endpoints ${servers} can't be read: ${messageOf(error)}`);
    });
  return readAllObjects(open, member?.options.apiServer).finally(() => kv.close());
}
