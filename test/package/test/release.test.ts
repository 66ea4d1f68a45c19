/**
 * The release archive, with an empty environment. TEST_ALL=1 makes one from `dist`; QUORATE_RELEASE names a
 * directory with one that `npm run release` has made.
 */
import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm, symlink } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import test, { type ExecutionContext } from "ava";
import { ROOT } from "./support/installed-package.ts";

const run = promisify(execFile);
const { QUORATE_RELEASE, TEST_ALL } = process.env;
const ARCH = process.arch === "x64" ? "amd64" : process.arch;
const isRun = process.platform === "linux" && Boolean(QUORATE_RELEASE || TEST_ALL);
const releaseTest = isRun ? test.serial : test.skip;
const env = { PATH: "/absent" };

let folder: string;
let root: string;

test.before(async () => {
  if (isRun) root = await unpack();
});

test.after.always(() => folder && rm(folder, { recursive: true, force: true }));

/** Returns the archive's directory, whose path has a space. */
async function unpack(): Promise<string> {
  folder = await mkdtemp(join(tmpdir(), "quorate release-"));
  const release = resolve(ROOT, QUORATE_RELEASE ?? join(folder, "release"));
  const flags = ["--no-build", "--no-images", "--arch", ARCH, "--out", release];
  if (!QUORATE_RELEASE) await run(process.execPath, [join(ROOT, "scripts/release/main.ts"), ...flags]);
  await run("sha256sum", ["--check", "SHA256SUMS"], { cwd: release });
  const archive = (await readdir(release)).find((name) => name.endsWith(`${ARCH}.tar.gz`))!;
  await run("tar", ["-xzf", join(release, archive), "-C", folder]);
  return join(folder, archive.replace(".tar.gz", ""));
}

function start(t: ExecutionContext, program: string, ...args: string[]): void {
  const child = spawn(program, args, { env, cwd: folder, stdio: ["ignore", "ignore", "pipe"] });
  const ended = Promise.all([text(child.stderr), once(child, "exit")]);
  t.teardown(async () => {
    child.kill();
    const [log] = await ended;
    if (!t.passed) t.log(log);
  });
}

/** Creates a ConfigMap through the first member of a kubeconfig, and reads it through the last. */
async function writeAndRead(kubeconfig: string): Promise<unknown> {
  const send = async (member: number, path: string, body?: object) => {
    const config = await readFile(join(folder, kubeconfig), "utf8");
    const values = (key: string) =>
      [...config.matchAll(new RegExp(`${key}: "?([^\\s"]+)`, "g"))].map((m) => m[1]!);
    const pem = (key: string) => Buffer.from(values(`${key}-data`)[0]!, "base64");
    const tls = { ca: pem("certificate-authority"), cert: pem("client-certificate"), key: pem("client-key") };
    const options = {
      ...tls,
      method: body ? "POST" : "GET",
      headers: { "content-type": "application/json" },
    };
    const sent = request(values("server").at(member) + path, options).end(body && JSON.stringify(body));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    if (response.statusCode! >= 300) throw new Error(await text(response));
    return text(response);
  };
  // Bound: ava's timeout.
  for (const member of [0, -1]) while (!(await send(member, "/readyz").catch(() => false))) await sleep(500);
  const path = "/api/v1/namespaces/default/configmaps";
  await send(0, path, { metadata: { name: "a" }, data: { from: "the archive" } });
  return JSON.parse(await send(-1, `${path}/a`)).data;
}

releaseTest("quorate runs three members without Node on the PATH, also through a link", async (t) => {
  await symlink(join(root, "bin/quorate"), join(folder, "link"));
  start(t, join(folder, "link"), "cluster", `--base-port=${randomInt(20_000, 30_000)}`);
  t.deepEqual(await writeAndRead(".quorate/kubeconfig"), { from: "the archive" });
});

releaseTest("kube-apiserver and etcd take the flags of their namesakes", async (t) => {
  const probes = [createServer(), createServer()];
  await Promise.all(probes.map((probe) => once(probe.listen(0, "127.0.0.1"), "listening")));
  const [port, clientPort] = probes.map((probe) => (probe.address() as AddressInfo).port);
  await Promise.all(probes.map((probe) => once(probe.close(), "close")));
  const client = `http://127.0.0.1:${clientPort}`;
  const urls = [`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`];
  start(t, join(root, "bin/etcd"), ...urls, "--listen-peer-urls=http://127.0.0.1:0");
  const address = ["--bind-address=127.0.0.1", `--secure-port=${port}`];
  start(t, join(root, "bin/kube-apiserver"), ...address, `--etcd-servers=${client}`, "--data-dir=api");
  t.deepEqual(await writeAndRead("api/kubeconfig"), { from: "the archive" });
});

releaseTest("the notices cover Node, libraries, and the sources of generated code", async (t) => {
  const notices = await readFile(join(root, "THIRD-PARTY-NOTICES.txt"), "utf8");
  for (const name of ["Node.js", "commander", "classic-level", "LevelDB,", "Kubernetes", "etcd"])
    t.true(notices.includes(`\n${name} `), name);
});
