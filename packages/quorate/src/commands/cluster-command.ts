/** `quorate cluster`: a whole control plane on this machine, until Ctrl-C. */
import { CodedError, escapeControlCharacters, hasCode } from "@quorate/base";
import { gitVersionOf } from "@quorate/base/kubernetes-version";
import { exitCodeOf, failureLine } from "@quorate/host/failure-line";
import { notifySystemd } from "@quorate/host/service-manager";
import { type StopSignals, untilAskedToStop } from "@quorate/host/stop-signals";
import { MEMBERS_MAX } from "@quorate/local-cluster/cluster-layout";
import { renderCluster, renderLostMajority } from "@quorate/local-cluster/cluster-report";
import type { LocalCluster } from "@quorate/local-cluster/local-cluster";
import { type LocalNodes, NODES_MAX } from "@quorate/local-cluster/start-local-nodes";
import { startNodesOf } from "@quorate/local-cluster/start-nodes-of";
import { startWithProgress } from "@quorate/local-cluster/start-progress";
import { BACKUP_FLAGS, type BackupFlags, backupArgs } from "@quorate/server/backup-flags";
import { integer } from "@quorate/server/flag-values";
import { readServedApi, type ServedApiFlags } from "@quorate/server/read-served-api";
import { API_WORKERS_MAX } from "@quorate/server/workers-plan";
import { Command } from "commander";
import { addServedApiOptions, servedApiArgs } from "./served-api-options.ts";
import { linkForTerminal } from "./ui-command.ts";

const BASE_PORT_MAX = 65_000;

interface ClusterFlags extends ServedApiFlags, BackupFlags {
  readonly members?: number;
  readonly dataDir: string;
  readonly basePort?: number;
  readonly apiWorkers: number;
  readonly restart: boolean;
  readonly replaceLost: boolean;
  readonly nodes?: number;
  readonly runCommands: boolean;
  readonly realControllers: boolean;
}

function say(line: string): void {
  process.stdout.write(`${escapeControlCharacters(line, "lines")}\n`);
}

function sayTrouble(line: string): void {
  process.stderr.write(`quorate: ${escapeControlCharacters(line, "lines")}\n`);
}

function reportTrouble(cluster: LocalCluster): void {
  cluster.on("died", (name, how, restartMs) => {
    const next = restartMs === undefined ? "it stays down" : `starting it again in ${restartMs / 1000} s`;
    sayTrouble(`${name} ${how}: ${next}`);
  });
  // An error that stops all members is reported once.
  const said = new Set<string>();
  cluster.on("failed", (name, message) => {
    if (!said.has(message)) sayTrouble(`${name} can't run: ${message}`);
    said.add(message);
  });
  cluster.on("ready", () => said.clear());
}

function reportChanges(cluster: LocalCluster): void {
  cluster.on("ready", (name) => say(`${name} is ready`));
  cluster.on("leader", (name) => say(`${name} leads`));
}

async function runCluster(serveArgs: readonly string[], flags: ClusterFlags): Promise<void> {
  const stopping = untilAskedToStop();
  try {
    await runUntilAsked(stopping, [...servedApiArgs(flags), ...backupArgs(flags), ...serveArgs], flags);
  } finally {
    // A failed start must not wait for messages from `npm start`.
    stopping.close();
  }
}

async function runUntilAsked(
  stopping: StopSignals,
  serveArgs: readonly string[],
  flags: ClusterFlags,
): Promise<void> {
  // Members write their warnings to their log files, where nobody would look for a misspelt gate.
  const { featureGates } = await readServedApi(
    serveArgs.length > 0 ? (await import("@quorate/server/check-serve-args")).checkServeArgs(serveArgs) : {},
    sayTrouble,
  );
  if (flags.runCommands && !flags.nodes) sayTrouble("--run-commands has no effect without --nodes");
  if (flags.realControllers && !flags.nodes)
    throw new CodedError("BAD_FLAGS", "--real-controllers needs --nodes");
  const warnsOfGaps =
    flags.nodes &&
    !flags.realControllers &&
    !serveArgs.some((one) => /NotSimulated|^--admission-control(=|$)/.test(one));
  say("Quorate: preparing the data directory and certificates");
  const { LocalCluster } = await import("@quorate/local-cluster/local-cluster");
  const cluster = await LocalCluster.prepare({
    dataDirectory: flags.dataDir,
    members: flags.members,
    basePort: flags.basePort,
    restart: flags.restart,
    serveArgs: [
      ...(flags.apiWorkers > 1 ? [`--api-workers=${flags.apiWorkers}`] : []),
      // Pods of simulated nodes are reachable only through their kubelets.
      ...(flags.nodes ? ["--proxy-through-kubelets", "--proxy-to-loopback-kubelets"] : []),
      ...(warnsOfGaps ? ["--enable-admission-plugins=NotSimulated"] : []),
      ...serveArgs,
    ],
  });
  reportTrouble(cluster);
  if (flags.replaceLost) {
    (await import("@quorate/local-cluster/replace-lost")).replaceLostMembers(cluster, say, sayTrouble);
  }
  const givenUp = new AbortController();
  let nodes: LocalNodes | undefined;
  void stopping.asked.then(() => givenUp.abort());
  stopping.onSecond(() => void cluster.kill());
  try {
    await startWithProgress(cluster, givenUp.signal);
    if (flags.nodes && !givenUp.signal.aborted) {
      nodes = await startNodesOf(cluster, {
        count: flags.nodes,
        runsCommands: flags.runCommands,
        realControllers: flags.realControllers,
        version: gitVersionOf(featureGates?.version?.release),
        signal: givenUp.signal,
      });
    }
    if (!givenUp.signal.aborted) {
      const hasPage = !serveArgs.includes("--ui=false") && cluster.members[0]?.state === "ready";
      const link = hasPage ? await linkForTerminal(cluster.layout.kubeconfigFile) : undefined;
      say(renderCluster(cluster, nodes?.names, link));
      void notifySystemd("READY=1");
      reportChanges(cluster);
      await stopping.asked;
      if (cluster.members.some(({ state }) => state === "failed")) process.exitCode = 1;
    }
    say("\nStopping (Ctrl-C again forces it) ...");
  } catch (error) {
    process.exitCode = exitCodeOf(error);
    // Each member has already logged the cause.
    const why = hasCode(error, "CLUSTER_NOT_STARTED") ? renderLostMajority(cluster) : failureLine(error);
    if (why) sayTrouble(why);
  }
  await nodes?.stop();
  cluster.removeAllListeners();
  await cluster.stop();
  say("Stopped.");
}

/** The command with its flags. */
export function clusterCommand(): Command {
  const command = new Command("cluster")
    .description("start a local cluster, one process per member")
    .option(
      "--members <number>",
      "number of members (default: 3, or as many as the data directory holds)",
      integer(1, MEMBERS_MAX),
    )
    .option(
      "--data-dir <folder>",
      "directory of the kubeconfig, certificates, logs and members' data",
      ".quorate",
    )
    .option(
      "--base-port <port>",
      "first API server port; peer ports start ten above it (default: 6443)",
      integer(1, BASE_PORT_MAX),
    )
    .option(
      "--api-workers <number>",
      "number of processes that serve the API of each member, for machines with many cores",
      integer(1, API_WORKERS_MAX),
      1,
    )
    .option(
      "--nodes <number>",
      "number of simulated nodes (pods get a status, no container runs); also runs Deployments and Jobs",
      integer(1, NODES_MAX),
    )
    .option("--run-commands", "with --nodes: run the containers' commands as local processes", false)
    .option(
      "--real-controllers",
      "with --nodes: run kube-controller-manager and kube-scheduler from the PATH",
      false,
    )
    .option("--no-restart", "do not restart members that crash")
    .option("--replace-lost", "replace members that have lost their data", false)
    .argument("[flags...]", "after --: flags of quorate serve, for every member");
  for (const [flag, description, parse] of BACKUP_FLAGS) command.option(flag, description, parse);
  return addServedApiOptions(command).action(runCluster);
}
