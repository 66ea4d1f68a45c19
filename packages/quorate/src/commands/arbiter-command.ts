/** `quorate serve --arbiter`: a command of its own, so that not even the API server's flags are loaded. */
import { giveBackMemory } from "@quorate/host/give-back-memory";
import { notifySystemd } from "@quorate/host/service-manager";
import { untilAskedToStop } from "@quorate/host/stop-signals";
import { tuneEngine } from "@quorate/host/tune-engine";
import { completeJoin } from "@quorate/server/complete-join";
import { givenFlagsOf, JOIN_FLAGS, LOG_FLAGS, MEMBER_FLAGS } from "@quorate/server/member-flags";
import { asLog, levelOfVerbosity, openLog } from "@quorate/server/member-log";
import type { ServeFlags } from "@quorate/server/serve-flags";
import { Command, Option } from "commander";
import { exitAfterFailure } from "./exit-after-failure.ts";

/** An arbiter serves no etcd clients either. */
const OF_CLIENTS = /^--(\w+-client-urls|cert-file|key-file|trusted-ca-file|client-cert-auth)\b/;

async function runArbiter(given: ServeFlags, command: Command): Promise<void> {
  const stopping = untilAskedToStop({ ignoreInterrupt: false });
  tuneEngine("arbiter");
  const flags = await completeJoin(given, givenFlagsOf(command));
  const log = openLog(flags.logLevel ?? levelOfVerbosity(flags.v ?? 0), flags.name, flags.loggingFormat);
  const { startArbiter } = await import("@quorate/server/start-arbiter");
  const arbiter = await startArbiter(flags, log);
  if (arbiter.pkiFolder !== undefined) {
    const { keepCertificatesRenewed } = await import("@quorate/cluster-pki/renew-certificates");
    keepCertificatesRenewed(arbiter.pkiFolder, flags.name, asLog(log));
  }
  await Promise.all([giveBackMemory(), notifySystemd("READY=1")]);
  log.info({ peerUrls: flags.listenPeerUrls }, "the arbiter runs");
  const failure = await Promise.race([stopping.asked, arbiter.ended]);
  if (failure instanceof Error) throw failure;
  stopping.onSecond(() => process.exit(1));
  await arbiter.stop();
  log.info("stopped");
  stopping.close();
}

/** The command with the flags that an arbiter has; any other is rejected. */
export function arbiterCommand(): Command {
  const command = new Command("serve").description("run an arbiter: a voter that serves no clients");
  for (const [flags, description, parse, initial] of [...JOIN_FLAGS, ...MEMBER_FLAGS, ...LOG_FLAGS]) {
    if (OF_CLIENTS.test(flags)) continue;
    const option = new Option(flags, description).default(initial);
    command.addOption(parse ? option.argParser(parse as (text: string) => unknown) : option);
  }
  return command.action((flags: ServeFlags) => runArbiter(flags, command).catch(exitAfterFailure));
}
