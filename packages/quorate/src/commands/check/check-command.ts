/** `quorate check`: whether a kube-apiserver and its etcd can be replaced by Quorate. Changes nothing. */
import { CodedError } from "@quorate/base";
import { list } from "@quorate/server/flag-values";
import { Command, Option } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { renderTable } from "../../terminal/render-table.ts";
import type { CheckReport, StoreFlags } from "./check-cluster.ts";

function renderReport({ safe, programs, objects }: CheckReport): string {
  const parts = programs.map(({ program, source, flags }) => {
    if (flags.length === 0) return `${program} (${source}): all flags are supported\n`;
    const rows = flags.map(({ flag, result, reason }) => [flag, result, reason]);
    return `${program} (${source}):\n${renderTable([["FLAG", "RESULT", "REASON"], ...rows])}`;
  });
  if (objects) {
    const rows = [
      ...objects.unreadable.map(({ key, reason }) => [key, "unreadable", reason]),
      ...objects.unserved.map(({ prefix, keys }) => [prefix, "not served", `keys that stay stored: ${keys}`]),
    ];
    const table = rows.length > 0 ? renderTable([["KEY", "RESULT", "REASON"], ...rows]) : "";
    parts.push(
      `Stored objects: ${objects.readable} readable, ${objects.unreadable.length} unreadable\n${table}`,
    );
  }
  if (!safe) parts.push("The move is not safe: fix what is rejected or unreadable.\n");
  else if (!objects)
    parts.push("No flag is rejected. To check the objects, give --snapshot or --endpoints.\n");
  else if (programs.length === 0)
    parts.push("All objects are readable. To check flags, give the manifests.\n");
  else parts.push("The move is safe.\n");
  return parts.join("\n");
}

async function check(words: string[], flags: StoreFlags & { readonly output: OutputForm }): Promise<void> {
  if (words.length === 0 && flags.snapshot === undefined && flags.endpoints === undefined) {
    throw new CodedError("BAD_FLAGS", "nothing to check: give a manifest, --snapshot or --endpoints");
  }
  if ((flags.cert === undefined) !== (flags.key === undefined))
    throw new CodedError("BAD_FLAGS", "--cert and --key belong together: give both, or none");
  const { findCommandLine, isProgram, readCommandLines } = await import("./command-lines.ts");
  const firstFlag = words.findIndex((word) => word.startsWith("-"));
  const files = firstFlag < 0 ? words.length : firstFlag - Number(isProgram(words[firstFlag - 1]));
  const lines = [
    ...(await Promise.all(words.slice(0, files).map(readCommandLines))).flat(),
    ...[findCommandLine(words.slice(files), "command line") ?? []].flat(),
  ];
  const report = await (await import("./check-cluster.ts")).checkCluster(lines, flags);
  if (!report.safe) process.exitCode = 1;
  await printOutput(report, flags.output, () => renderReport(report));
}

/** The command with its flags. */
export function checkCommand(): Command {
  return new Command("check")
    .description(
      "before a move from kube-apiserver and etcd: report unsupported flags and unreadable objects",
    )
    .usage("[options] [files...] [-- kube-apiserver|etcd flags...]")
    .argument("[files...]", "manifests, systemd units or command lines of kube-apiserver and etcd")
    .addOption(
      new Option("--snapshot <file>", "read the objects from an etcd snapshot").conflicts("endpoints"),
    )
    .option("--skip-hash-check", "accept a database that was copied from etcd's data directory")
    .option("--endpoints <urls>", "read the objects from a running etcd", (text, before?: string[]) =>
      list(text, before),
    )
    .option("--cacert <file>", "CA bundle that verifies etcd (default: the manifest's --etcd-cafile)")
    .option("--cert <file>", "client certificate for etcd (default: the manifest's --etcd-certfile)")
    .option("--key <file>", "private key of --cert")
    .addOption(outputOption("text"))
    .action(check);
}
