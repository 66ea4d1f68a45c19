/** `quorate serve`: one member in this process, until it is asked to stop or can't go on. */
import { startTimer } from "@quorate/base";
import { giveBackMemory } from "@quorate/host/give-back-memory";
import { warnOfFullHeap } from "@quorate/host/heap-warning";
import { keepCompiledCode } from "@quorate/host/keep-compiled-code";
import { isClusterMember, reportToParent } from "@quorate/host/member-report";
import { notifySystemd } from "@quorate/host/service-manager";
import { type StopSignals, untilAskedToStop } from "@quorate/host/stop-signals";
import { tuneEngine, tuneEngineForLoading } from "@quorate/host/tune-engine";
import { checkApiserverFlags } from "@quorate/server/apiserver-flags";
import { givenFlagsOf } from "@quorate/server/member-flags";
import { addServeFlags, type ServeFlags } from "@quorate/server/serve-flags";
import { Command } from "commander";
import { exitAfterFailure } from "./exit-after-failure.ts";

/** Bound: a member that can't stop cleanly within this is ended all the same. */
const STOP_MS = 9_000;

async function serve(flags: ServeFlags, given: readonly string[], stopping: StopSignals): Promise<void> {
  const [{ completeFlags }, { asLog, levelOfVerbosity, openLog }, { startMember }] = await Promise.all([
    import("@quorate/server/complete-flags"),
    import("@quorate/server/member-log"),
    import("@quorate/server/start-member"),
  ]);
  const ignored = checkApiserverFlags(flags as unknown as Record<string, unknown>);
  const options = await completeFlags(flags, given);
  const log = openLog(flags.logLevel ?? levelOfVerbosity(flags.v ?? 0), options.name, options.logFormat);
  for (const warning of options.warnings) log.warn(warning);
  if (ignored.length > 0) log.warn({ flags: ignored }, "flags of kube-apiserver without effect here");
  tuneEngineForLoading();
  warnOfFullHeap((message) => log.warn(message));
  const start = options.externalStore
    ? (await import("@quorate/server/start-external-member")).startExternalMember
    : startMember;
  const member = await start(options, {
    log,
    leaderChanged: (leader) => void reportToParent({ event: "leader", leader }),
  });
  const drainMs = options.shutdownDelayMs + flags.shutdownWatchTerminationGracePeriod;
  let isReady = false;
  const ready = member.untilReady().then(async () => {
    isReady = true;
    const { host: address, port } = options.apiServer.listen;
    log.info({ address, port, kubeconfig: options.kubeconfigFile }, "ready to serve requests");
    const reported = reportToParent({ event: "ready", leader: member.leader, drainMs });
    await Promise.all([reported, notifySystemd("READY=1")]);
    keepCompiledCode();
    tuneEngine("api");
    await giveBackMemory();
  });
  // A member that is stopped before it is ready reports no error.
  ready.catch(() => {});
  const { findPkiFolder } = await import("@quorate/cluster-pki/pki-folder");
  const { name, peers, files } = options;
  const pkiFolder = findPkiFolder(name, peers.tls?.certFile) ?? findPkiFolder(name, files.serving.certFile);
  if (pkiFolder !== undefined) {
    const { keepCertificatesRenewed } = await import("@quorate/cluster-pki/renew-certificates");
    keepCertificatesRenewed(pkiFolder, name, asLog(log));
  }
  const failure = await Promise.race([stopping.asked, member.ended]);
  if (failure instanceof Error) throw failure;
  log.info({ why: failure }, "stopping");
  void notifySystemd("STOPPING=1");
  const overdue = startTimer(STOP_MS + drainMs, () => {
    log.error("stopping took too long, ending now");
    process.exit(1);
  });
  stopping.onSecond(() => process.exit(1));
  const isStarting = !isReady;
  await member.stop({ transferLeadership: !stopping.isWholeCluster });
  overdue.cancel();
  log.info("stopped");
  // The abandoned start may hold a call to a KMS plugin, or go on to open the port.
  if (isStarting) process.exit(0);
}

async function runServe(flags: ServeFlags, command: Command): Promise<void> {
  const stopping = untilAskedToStop({ ignoreInterrupt: isClusterMember() });
  try {
    await serve(flags, givenFlagsOf(command), stopping);
    stopping.close();
  } catch (error) {
    await exitAfterFailure(error);
  }
}

/** The command with its flags. */
export function serveCommand(): Command {
  const command = new Command("serve").description("run one member of a cluster in this process");
  return addServeFlags(command).allowExcessArguments(false).action(runServe);
}
