/**
 * Takes the pictures of the live page that the README shows: `node scripts/take-pictures.ts [PORT]`. Needs a
 * Chromium on the PATH; starts a cluster with something in it, kills two members, and fails unless the page
 * says so and still shows objects.
 */
import assert from "node:assert/strict";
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
  [
    COMMAND,
    "cluster",
    "--nodes=2",
    "--no-restart",
    `--base-port=${BASE_PORT}`,
    "--data-dir",
    join(folder, "data"),
  ],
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

async function keep(browser: Browser, name: string): Promise<void> {
  await writeFile(join(IMAGES, `page-${name}.png`), await browser.picture());
}

/** Signals a member process of the cluster that this script started. */
async function signalMember(name: string, signal: NodeJS.Signals): Promise<void> {
  const { stdout } = await run("ps", ["-ww", "-o", "pid=,args=", "--ppid", String(cluster.pid)]);
  const line = stdout.split("\n").find((one) => new RegExp(`--name[= ]${name}\\b`).test(one));
  assert.ok(line, `no process of ${name} in:\n${stdout}`);
  process.kill(Number.parseInt(line, 10), signal);
}

async function takeOutage(browser: Browser): Promise<void> {
  await browser.open(await link());
  await browser.untilShown("follower");
  await signalMember("m3", "SIGSTOP");
  await browser.untilShown("No response from m3").finally(() => signalMember("m3", "SIGKILL"));
  await signalMember("m2", "SIGKILL");
  await browser.untilShown("The majority is lost: 1 of 3");
  await browser.evaluate("document.body.replaceChildren(); location.reload()");
  await browser.untilShown("The majority is lost: 1 of 3");
  await browser.untilShown("at most");
  await keep(browser, "majority-lost");
  await assert.rejects(link(), /has no quorum/);
  for (const [fragment, text] of [
    ["Objects/deploy/default/web", "kind: Deployment"],
    ["Objects/cronjobs", "No cronjobs"],
    ["Events", "Started"],
    ["Objects/pods?namespace=default", "ImagePullBackOff"],
  ] as const) {
    await browser.go(fragment);
    await browser.untilShown(text);
  }
  await browser.narrow();
  await pause(500);
  assert.equal(await browser.evaluate("document.documentElement.scrollWidth"), 420);
  await keep(browser, "narrow");
  await browser.click("button.link");
  await browser.untilShown("can't reach a majority");
}

async function takeAll(browser: Browser): Promise<void> {
  await browser.open(`${await link()}/Objects`);
  await browser.untilShown("Running");
  await keep(browser, "objects");
  await browser.go("Objects/deploy/default/web?tab=Logs");
  await browser.untilShown("previous run");
  await browser.press("1");
  for (let change = 0; change < CHANGES; change++) {
    await pause(1_000);
    await kubectl("scale", "deployment/worker", `--replicas=${2 + ((change * change) % 7)}`);
  }
  await keep(browser, "overview");
  await kubectl("create", "configmap", "app", "--from-literal=level=info", "--from-literal=workers=2");
  await kubectl("label", "configmap", "app", "team=shop");
  await kubectl("patch", "configmap", "app", '--patch={"data":{"level":"debug"}}');
  await browser.open(`${await link()}/Objects`, "dark");
  await browser.untilShown("configmaps");
  await browser.click(".resources input");
  await browser.press(..."cm", "Enter");
  await browser.untilShown("kube-root-ca.crt");
  await browser.press("j", "Enter");
  await browser.untilShown("kind: ConfigMap");
  await browser.click(".tabs a:last-of-type");
  await browser.untilShown("created");
  await keep(browser, "history");
  await takeOutage(browser);
}

try {
  await mkdir(IMAGES, { recursive: true });
  await untilReady();
  for (const name of ["web", "api", "worker"]) {
    await kubectl("create", "deployment", name, `--image=example.com/${name}:1`, "--replicas=4");
  }
  await kubectl(
    "run",
    "billing",
    "--image=example.com/b:1",
    "--annotations=node.quorate/waiting=ImagePullBackOff",
  );
  await pause(2_000);
  const browser = await Browser.start(join(folder, "browser"));
  await takeAll(browser).finally(() => browser.stop());
} finally {
  const ended = new Promise((resolve) => cluster.once("exit", resolve));
  cluster.kill("SIGTERM");
  await ended;
  await rm(folder, { recursive: true, force: true });
}
