/** A real kube-apiserver on an empty etcd. Both come from the PATH, or are built from their Go modules. */
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { freePorts } from "@quorate/base/free-ports";
import { KUBERNETES_RELEASE } from "@quorate/base/kubernetes-version";
import { type ServerChild, startChild, untilReady } from "@quorate/bench/child";
import { isReady } from "@quorate/bench/ready";
import { buildReferences } from "@quorate/bench/reference-binaries";
import { ReleaseSource } from "@quorate/bench/release-source";
import { type Profile, prepareServer, type Server } from "./profile.ts";

const READY_LIMIT_MS = 240_000;

/** Where the programs are. */
export interface Programs {
  readonly etcd: string;
  readonly apiserver: string;
}

function findOnPath(name: string): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** For the default release it prefers a build with coverage counters. `apiserver` overrides the search. */
export async function findPrograms(gitVersion: string, apiserver?: string): Promise<Programs> {
  const build = async (program: "etcd" | "apiserver-cover") =>
    (await buildReferences((line) => console.error(line), [program]))[program];
  return {
    etcd: findOnPath("etcd") ?? (await build("etcd")),
    apiserver:
      apiserver ??
      (gitVersion === KUBERNETES_RELEASE
        ? undefined
        : new ReleaseSource(gitVersion).buildApiserver(console.error)) ??
      findOnPath("kube-apiserver-cover") ??
      findOnPath("kube-apiserver") ??
      (await build("apiserver-cover")),
  };
}

/** Resolves once it is ready. A coverage build writes its counters into `counters` when it is stopped. */
export async function startKubeApiserver(
  profile: Profile,
  programs: Programs,
  counters: string,
): Promise<Server> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-compat-"));
  const children: ServerChild[] = [];
  const kill = () => {
    for (const child of children) child.process.kill("SIGKILL");
  };
  process.once("exit", kill);
  const stop = async () => {
    for (const child of children.toReversed()) await child.stop();
    process.off("exit", kill);
    await rm(directory, { recursive: true, force: true });
  };
  try {
    const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    const etcd = [
      ...[`--data-dir=${join(directory, "etcd")}`, "--unsafe-no-fsync", `--initial-cluster=default=${peer}`],
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
    ];
    const store = startChild(programs.etcd, etcd, join(directory, "etcd.log"));
    children.push(store);
    await untilReady(store, "etcd", READY_LIMIT_MS, async () => (await fetch(`${client}/health`)).ok);
    const { port, credentials, args } = await prepareServer(profile, directory);
    const child = startChild(
      programs.apiserver,
      [...args, `--etcd-servers=${client}`, `--cert-dir=${directory}`],
      join(directory, "apiserver.log"),
      { ...process.env, GOCOVERDIR: counters, GOGC: "300" },
    );
    children.push(child);
    await untilReady(child, "kube-apiserver", READY_LIMIT_MS, async () => {
      await new Promise((resolve) => setTimeout(resolve, 250));
      return isReady(`https://127.0.0.1:${port}`, credentials);
    });
    return { port, credentials, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
