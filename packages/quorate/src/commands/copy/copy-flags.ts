/** The flags of `quorate import` and `quorate export`, and how both run: one reads what the other writes. */
import { CodedError } from "@quorate/base";
import { untilAskedToStop } from "@quorate/host/stop-signals";
import { integer, list, oneOf } from "@quorate/server/flag-values";
import type { ExternalEtcd } from "@quorate/store-server/external-etcd";
import type { Command } from "commander";
import { REVISION_GAP_MAX } from "./advance-revision.ts";
import type { CopyReport } from "./copy-key-space.ts";

/** The parsed flags, as commander returns them. */
export interface CopyFlags {
  readonly etcdServers: string[];
  readonly etcdCafile?: string;
  readonly etcdCertfile?: string;
  readonly etcdKeyfile?: string;
  readonly endpoints: string[];
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly prefix: string;
  readonly replace: boolean;
  readonly maxRevisionGap: number;
  readonly output: string;
}

/** Which way keys go: into our store, or out of it. */
export type CopyDirection = "import" | "export";

/** Adds the flags: kube-apiserver's names for the etcd, etcdctl's names for our store. */
export function addCopyFlags(command: Command, direction: CopyDirection): Command {
  const into = direction === "import" ? "the store" : "the etcd";
  return command
    .requiredOption("--etcd-servers <urls>", "etcd endpoints, like https://10.0.0.1:2379", (text) =>
      list(text, []),
    )
    .option("--etcd-cafile <file>", "CA bundle that verifies etcd")
    .option("--etcd-certfile <file>", "client certificate for mTLS to etcd")
    .option("--etcd-keyfile <file>", "private key of --etcd-certfile")
    .option("--endpoints <urls>", "endpoints of the Quorate store", (text) => list(text, []), [
      "http://127.0.0.1:2379",
    ])
    .option("--cacert <file>", "CA bundle that verifies the store")
    .option("--cert <file>", "client certificate for mTLS to the store")
    .option("--key <file>", "private key of --cert")
    .option("--prefix <text>", "only keys with this prefix, for example /registry/", "")
    .option("--replace", `first delete the keys that ${into} holds under the prefix`, false)
    .option(
      "--max-revision-gap <number>",
      `advance the revision of ${into} to the source's, a write each, if it is at most this far behind`,
      integer(0),
      REVISION_GAP_MAX,
    )
    .option("-o, --output <form>", "json or text", oneOf("json", "text"), "text")
    .allowExcessArguments(false);
}

function checkPairs(flags: CopyFlags): void {
  const pairs = [
    ["--etcd-certfile", flags.etcdCertfile, "--etcd-keyfile", flags.etcdKeyfile],
    ["--cert", flags.cert, "--key", flags.key],
  ] as const;
  for (const [one, first, other, second] of pairs) {
    if ((first === undefined) === (second === undefined)) continue;
    throw new CodedError("BAD_FLAGS", `${one} and ${other} belong together: give both, or none`);
  }
}

function externalEtcd(
  servers: readonly string[],
  caFile?: string,
  certFile?: string,
  keyFile?: string,
): ExternalEtcd {
  return {
    servers,
    caFile,
    certFile,
    keyFile,
  };
}

/** Runs the copy with progress on stderr and the report on stdout. */
export async function runCopy(flags: CopyFlags, direction: CopyDirection): Promise<void> {
  checkPairs(flags);
  const [{ openExternalEtcd, ETCD_FLAGS, ENDPOINT_FLAGS }, { copyKeySpace }, { CopyMeter }] =
    await Promise.all([
      import("@quorate/store-server/external-etcd"),
      import("./copy-key-space.ts"),
      import("./copy-meter.ts"),
    ]);
  const theirs = externalEtcd(flags.etcdServers, flags.etcdCafile, flags.etcdCertfile, flags.etcdKeyfile);
  const ours = externalEtcd(flags.endpoints, flags.cacert, flags.cert, flags.key);
  const etcd = await openExternalEtcd(theirs, ETCD_FLAGS);
  const store = await openExternalEtcd(ours, ENDPOINT_FLAGS);
  const [source, target] = direction === "import" ? [etcd, store] : [store, etcd];
  const stopping = untilAskedToStop();
  const controller = new AbortController();
  const { signal } = controller;
  const interrupted = stopping.asked.then((): never => {
    controller.abort(new CodedError("INTERRUPTED", "interrupted: run the same command to resume"));
    throw signal.reason;
  });
  const meter = new CopyMeter(process.stderr);
  try {
    const { prefix, replace, maxRevisionGap: revisionGapMax } = flags;
    const copying = copyKeySpace({
      source,
      target,
      prefix,
      replace,
      revisionGapMax,
      signal,
      progress: meter.show,
    });
    // An unresponsive store must not delay an interrupt.
    const report = await Promise.race([copying, interrupted]);
    meter.end();
    process.stdout.write(
      flags.output === "json" ? `${JSON.stringify(report, undefined, 2)}\n` : text(report),
    );
    for (const warning of warnings(report)) process.stderr.write(`Warning: ${warning}\n`);
  } finally {
    meter.end();
    stopping.close();
    await Promise.all([etcd.close(), store.close()]);
  }
}

function text(report: CopyReport): string {
  const { copied, sourceRevision, targetRevision, expiredKeys, leases } = report;
  const leased = leases > 0 ? `, ${copied.leasedKeys} keys with ${leases} leases` : "";
  const expired = expiredKeys > 0 ? `, ${expiredKeys} left out since their lease had ended` : "";
  const lines = [
    `Copied ${copied.keys} keys (${copied.bytes} bytes)${leased}${expired}.`,
    `Revision ${sourceRevision} of the source is revision ${targetRevision} of the target.`,
    `Both hold the same: SHA-256 ${copied.hash} over keys and values.`,
  ];
  return `${lines.join("\n")}\n`;
}

/** The two cases in which a client has seen a revision that the target lacks. */
function* warnings({ sourceRevision, sourceRevisionAtEnd = sourceRevision, targetRevision }: CopyReport) {
  if (targetRevision < sourceRevision) {
    yield "Revisions go back, since the target was more than --max-revision-gap behind: a resumed watch " +
      "would miss changes without an error. Before clients use it, save a snapshot of it and restore that " +
      "with --bump-revision, or restart everything that watches.";
  }
  if (sourceRevisionAtEnd > sourceRevision) {
    yield `The source has gone on to revision ${sourceRevisionAtEnd}, and its writes since ` +
      `${sourceRevision} are not in the copy. To move clients, stop its writers and repeat with --replace.`;
  }
}
