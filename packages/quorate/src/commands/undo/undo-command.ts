/** `quorate undo namespace/shop`: brings back what a deletion took, or reverts a change. */
import { createInterface } from "node:readline/promises";
import { CodedError, escapeControlCharacters } from "@quorate/base";
import { Command } from "commander";
import { type ClusterFlags, clusterOf, withClusterFlags } from "../cluster-flags.ts";
import { withMomentFlags } from "../snapshot/moment-flags.ts";
import type { BackupFlags } from "./past.ts";

interface UndoFlags extends ClusterFlags, BackupFlags {
  readonly namespace?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

async function confirm(): Promise<void> {
  process.stdout.write("Go ahead? [y/N] ");
  let reply = "";
  const lines = createInterface({ input: process.stdin });
  for await (reply of lines) break;
  lines.close();
  if (/^y(es)?$/i.test(reply.trim())) return;
  throw new CodedError("NOT_CONFIRMED", "the plan was not carried out: reply y, or give --yes");
}

async function undo(words: readonly string[], flags: UndoFlags): Promise<void> {
  const bad = (message: string) => new CodedError("BAD_FLAGS", message);
  const [type, name, ...rest] = words.length === 1 ? words[0]!.split("/") : words;
  if (!type || !name || rest.length > 0) throw bad("say which object, as in: quorate undo namespace/shop");
  const { toTime, toRevision, timeline, backupEncryptionKeyFile, encryptionProviderConfig, etcdPrefix } =
    flags;
  if (toTime !== undefined && toRevision !== undefined)
    throw bad("give --to-time or --to-revision, not both");
  if (toTime !== undefined && toTime > Date.now()) throw bad("--to-time is in the future");
  if (!flags.from && (timeline ?? backupEncryptionKeyFile ?? encryptionProviderConfig ?? etcdPrefix)) {
    throw bad("--timeline, --etcd-prefix and the encryption flags are for a backup: give --from URL too");
  }
  const { withClient } = await import("@quorate/client/find-cluster");
  const { runUndo } = await import("./run-undo.ts");
  const cluster = await clusterOf(flags);
  await withClient(cluster, (client) =>
    runUndo(client, {
      ...flags,
      type,
      name,
      namespace: flags.namespace ?? cluster.namespace,
      print: (line) => void process.stdout.write(`${escapeControlCharacters(line)}\n`),
      confirm: flags.yes ? async () => {} : confirm,
    }),
  );
}

/** The command. */
export function undoCommand(): Command {
  return withMomentFlags(withClusterFlags(new Command("undo")))
    .description("bring back a deleted object with its dependents, or revert a change")
    .argument("[object...]", "namespace/shop, deploy/web, or helm-release/web")
    .option("-n, --namespace <name>", "namespace of the object (default: that of the context)")
    .option("-y, --yes", "don't ask for confirmation")
    .option("--dry-run", "show and check the plan, and change nothing")
    .option("--encryption-provider-config <file>", "with --from: the cluster's, if it encrypts at rest")
    .option("--etcd-prefix <prefix>", "with --from: the cluster's, if it is not /registry")
    .action(undo);
}
