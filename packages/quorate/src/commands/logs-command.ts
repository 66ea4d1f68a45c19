/** `quorate logs`: what the members of a local cluster have logged, in one stream, in the order of time. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, escapeControlCharacters } from "@quorate/base";
import {
  type DataDirFlags,
  describeDataDir,
  withDataDirFlags,
} from "@quorate/local-cluster/kubeconfig-flags";
import { LogFollower } from "@quorate/local-cluster/log-follower";
import { integer, oneOf } from "@quorate/server/flag-values";
import { parseLogLine, readableLine } from "@quorate/server/log-line";
import { Command } from "commander";

const LOOK_MS = 250;
const DEFAULT_TAIL = 100;

interface LogsFlags extends DataDirFlags {
  readonly follow: boolean;
  readonly tail: number;
  readonly output?: "text" | "json";
}

interface Line {
  readonly text: string;
  /** Of the line itself, or of the last one before it that has one. */
  readonly ts: string;
}

/** What is new in all files, the oldest first. */
async function readNew(followers: readonly LogFollower[]): Promise<string[]> {
  const files = await Promise.all(followers.map((informer) => informer.read()));
  const lines = files.flatMap((texts) => {
    let ts = "";
    return texts.map((text): Line => {
      ts = parseLogLine(text)?.ts ?? ts;
      return { text, ts };
    });
  });
  // The order within a file is kept: sorting is stable.
  return lines.sort((a, b) => (a.ts < b.ts ? -1 : a.ts > b.ts ? 1 : 0)).map(({ text }) => text);
}

async function filesOf(members: readonly string[], flags: DataDirFlags): Promise<string[]> {
  const { readLayout } = await import("@quorate/local-cluster/read-layout");
  const layout = await readLayout(flags.dataDir);
  if (!layout) {
    const why = "quorate serve writes its log to its own output, a service's is in the journal";
    throw new CodedError(
      "CLUSTER_NOT_FOUND",
      `${describeDataDir(flags)} holds no cluster of this machine: ${why}`,
    );
  }
  const names = layout.members.map(({ name }) => name);
  const unknown = members.find((name) => !names.includes(name));
  if (unknown) {
    throw new CodedError("MEMBER_NOT_FOUND", `no member is called ${unknown}: there are ${names.join(", ")}`);
  }
  return (members.length > 0 ? members : names).map((name) => join(flags.dataDir, "logs", `${name}.log`));
}

async function showLogs(members: readonly string[], flags: LogsFlags): Promise<void> {
  const { follow, tail } = flags;
  const followers = (await filesOf(members, flags)).map((file) => new LogFollower(file));
  const isTerminal = process.stdout.isTTY;
  const isText = (flags.output ?? (isTerminal ? "text" : "json")) === "text";
  const print = (lines: readonly string[]) => {
    const shown = lines.map((line) =>
      isText ? readableLine(line, isTerminal) : escapeControlCharacters(line, "json"),
    );
    if (shown.length > 0) process.stdout.write(`${shown.join("\n")}\n`);
  };
  const lines = await readNew(followers);
  print(tail === 0 ? lines : lines.slice(-tail));
  // Ctrl-C, or a reader that has gone, ends it.
  process.stdout.on("error", () => process.exit(0));
  while (follow) {
    await delay(LOOK_MS);
    print(await readNew(followers));
  }
}

/** The command with its flags. */
export function logsCommand(): Command {
  return withDataDirFlags(new Command("logs"))
    .description("show the logs of a local cluster's members")
    .argument("[members...]", "only these members, like m1")
    .option("-f, --follow", "stream new lines", false)
    .option("-n, --tail <lines>", "number of recent lines to show (0: all)", integer(0), DEFAULT_TAIL)
    .option(
      "-o, --output <form>",
      "text or json (default: text at a terminal, else json)",
      oneOf("text", "json"),
    )
    .action(showLogs);
}
