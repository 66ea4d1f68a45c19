/** Quorate in this process, on a store in memory, configured by the flag parser of `quorate serve`. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SystemClock } from "@quorate/base";
import { KUBERNETES, versionText } from "@quorate/base/kubernetes-version";
import { LocalKv } from "@quorate/mvcc";
import { completeFlags } from "@quorate/server/complete-flags";
import { readCredentials, serveMemberApi } from "@quorate/server/member-api";
import { openLog } from "@quorate/server/member-log";
import { addServeFlags, type ServeFlags } from "@quorate/server/serve-flags";
import { Command } from "commander";
import { type Profile, prepareServer, type Server } from "./profile.ts";

/** None of kube-controller-manager's controllers, since kube-apiserver is recorded without it. */
const OWN_FLAGS = ["--controllers=-namespace-controller", "--listen-peer-urls=http://127.0.0.1:2380"];

/** Resolves once the bootstrap objects exist. */
export async function startQuorate(profile: Profile, release: number): Promise<Server> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-compat-"));
  const { port, credentials, args } = await prepareServer(profile, directory);
  const version = release === KUBERNETES.minor ? [] : [`--kubernetes-version=${versionText(release)}`];
  const command = addServeFlags(new Command("serve")).exitOverride();
  command.parse([...args, ...OWN_FLAGS, ...version, `--data-dir=${directory}`], { from: "user" });
  const options = await completeFlags(command.opts() as ServeFlags);
  const kv = await LocalKv.open({ clock: new SystemClock() });
  const log = openLog("error", options.name, options.logFormat);
  const api = await serveMemberApi(options, await readCredentials(options), log, {
    kv,
    leadership: { isLeader: true, onChange: () => () => {} },
    namespaceSettleMs: 0,
    storeMetrics: async () => "",
  });
  await api.bootstrapped();
  const stop = async () => {
    await api.stop();
    await kv.close();
    await rm(directory, { recursive: true, force: true });
  };
  return { port, credentials, stop };
}
