/**
 * Takes the pictures of the live page that the README shows: `node scripts/take-pictures.ts [PORT]`. Needs a
 * Chromium on the PATH; starts a cluster with something in it, and stops it again.
 */
import { execFile, spawn } from "node:child_process";
import { access, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Browser } from "./pictures/browser.ts";

const run = promisify(execFile);
const COMMAND = fileURLToPath(new URL("../packages/quorate/bin/quorate.mjs", import.meta.url));
const IMAGES = fileURLToPath(new URL("../docs/images/", import.meta.url));
const BASE_PORT = Number(process.argv[2] ?? 26_443);
const READY_MS = 180_000;
/** Changes a second apart, so that the overview has something to show. */
const CHANGES = 14;

const folder = await mkdtemp(join(tmpdir(), "quorate-pictures-"));
const kubeconfig = join(folder, "data", "kubeconfig");
const cluster = spawn(
  process.execPath,
  [COMMAND, "cluster", "--nodes=2", `--base-port=${BASE_PORT}`, "--data-dir", join(folder, "data")],
  { stdio: "ignore" },
);
const kubectl = (...args: string[]) => run("kubectl", ["--kubeconfig", kubeconfig, ...args]);

async function untilReady(): Promise<void> {
  for (const end = Date.now() + READY_MS; ; await pause(2_000)) {
    try {
      await access(kubeconfig);
      await kubectl("get", "node", "node-2");
      return;
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

async function link(): Promise<string> {
  const { stdout } = await run(process.execPath, [COMMAND, "ui", "--kubeconfig", kubeconfig]);
  return stdout.split("\n")[0]!;
}

async function takeAll(browser: Browser): Promise<void> {
  const keep = async (name: string) => writeFile(join(IMAGES, `page-${name}.png`), await browser.picture());
  await browser.open(`${await link()}/Objects`);
  await browser.untilShown("Running");
  await keep("objects");
  await browser.press("1");
  for (let change = 0; change < CHANGES; change++) {
    await pause(1_000);
    await kubectl("scale", "deployment/worker", `--replicas=${2 + ((change * change) % 7)}`);
  }
  await keep("overview");
  await kubectl("create", "configmap", "app", "--from-literal=level=info", "--from-literal=workers=2");
  await kubectl("label", "configmap", "app", "team=shop");
  await kubectl("patch", "configmap", "app", '--patch={"data":{"level":"debug"}}');
  await browser.open(`${await link()}/Objects`, "dark");
  await browser.untilShown("configmaps");
  await browser.click(".resources input");
  await browser.press(..."config", "Enter");
  await browser.untilShown("kube-root-ca.crt");
  await browser.press("j", "Enter");
  await browser.click(".tools button:last-child");
  await browser.untilShown("created");
  await keep("history");
}

try {
  await mkdir(IMAGES, { recursive: true });
  await untilReady();
  for (const name of ["web", "api", "worker"]) {
    await kubectl("create", "deployment", name, `--image=example.com/${name}:1`, "--replicas=4");
  }
  await pause(2_000);
  const browser = await Browser.start(join(folder, "browser"));
  await takeAll(browser).finally(() => browser.stop());
} finally {
  const ended = new Promise((resolve) => cluster.once("exit", resolve));
  cluster.kill("SIGTERM");
  await ended;
  await rm(folder, { recursive: true, force: true });
}
