/**
 * Tries the live page in a Chromium of the PATH: `node scripts/check-page.ts [FOLDER]`. Fails where login,
 * permissions, URLs, Secrets, keyboard or users' text are wrong; prints the frame rate under load. FOLDER
 * gets screenshots.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { startControlPlane } from "../packages/quorate/src/index.ts";
import { READ_ONLY_ROLE } from "../packages/server/src/page/default-role.ts";
import { loginLinkBy } from "../packages/server/src/page/make-login-link.ts";
import { Browser } from "./pictures/browser.ts";

const OBJECTS = 10_000;
const WRITES_A_SECOND = 1_000;
const LOAD_MS = 4_000;
const WRITERS = 20;
const MAP = { apiVersion: "v1", kind: "ConfigMap" };
const RBAC = "rbac.authorization.k8s.io";
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
const MARKUP = "<b id=markup>bold</b> &amp;";
/** Scrolls with every frame, and gives the times between them. */
const FRAMES = `new Promise((done) => {
  const times = [];
  requestAnimationFrame(function frame(now) {
    times.push(now);
    document.querySelector(".rows").scrollTop += 10;
    if (now - times[0] < ${LOAD_MS}) requestAnimationFrame(frame);
    else done(times.slice(1).map((time, at) => time - times[at]).sort((a, b) => a - b));
  });
})`;

const folder = await mkdtemp(join(tmpdir(), "quorate-page-"));
const plane = await startControlPlane({ nodes: 1 });
const { client } = plane;
const browser = await Browser.start(join(folder, "browser"));
const linkFor = (role: string) => loginLinkBy({ dataDir: folder }, role, 3_600_000);

async function write(
  count: number,
  perSecond: number,
  one: (at: number) => Promise<unknown>,
): Promise<number> {
  const began = performance.now();
  const writer = async (first: number) => {
    for (let at = first; at < count; at += WRITERS) {
      const earlyMs = began + (at * 1000) / perSecond - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      await one(at);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, first) => writer(first)));
  return (count * 1000) / (performance.now() - began);
}

async function underLoad(view: string, one: (at: number) => Promise<unknown>): Promise<void> {
  const cpuMs = await browser.cpuMs();
  const writes = write((WRITES_A_SECOND * LOAD_MS) / 1000, WRITES_A_SECOND, one);
  const [gaps, rate] = await Promise.all([browser.evaluate<number[]>(FRAMES), writes]);
  const cost = `${Math.round((await browser.cpuMs()) - cpuMs)} ms of the page's CPU in all`;
  const frames = `${Math.round((gaps.length * 1000) / LOAD_MS)} frames a second`;
  const longest = `the longest ${Math.round(gaps.at(-1)!)} ms`;
  process.stdout.write(`${view}: ${Math.round(rate)} writes and ${frames}, ${longest}; ${cost}\n`);
  await keep(view);
}

async function keep(name: string): Promise<void> {
  if (process.argv[2]) await writeFile(join(process.argv[2], `${name}.png`), await browser.picture());
}

const shown = () => browser.evaluate<string>("document.body.innerText");

async function choose(resource: string): Promise<void> {
  await browser.untilShown("configmaps");
  await browser.click(".resources input");
  await browser.press(...resource, "Enter");
}

async function showsMarkupAsText(before = ""): Promise<void> {
  await browser.untilShown(before + MARKUP);
  assert.equal(await browser.evaluate("document.querySelector('#markup')"), null);
}

async function checkLogin(): Promise<void> {
  await browser.open(`${plane.url}/ui#Objects`);
  await browser.untilShown("Log in");
  const link = await linkFor("view");
  await browser.open(`${link}/Objects`);
  await choose("secrets");
  await browser.untilShown("secrets is forbidden");
  const path = "/api/v1/namespaces/default/configmaps/kube-root-ca.crt";
  const deletion = `import("/ui/page-api.js").then((api) => api.ask("${path}", { method: "DELETE" }))`;
  assert.equal(await browser.evaluate(`${deletion}.catch(({ code }) => code)`), 403);
  await browser.open(link);
  await browser.untilShown("Unauthorized");
}

/** A user with `view` in one namespace goes from a pod to its owners, logs and events, and back. */
async function checkOneNamespace(): Promise<void> {
  const labels = { app: "web" };
  const metadata = (name: string) => ({ name, namespace: "shop" });
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } });
  await client.create({ apiVersion: "v1", kind: "ServiceAccount", metadata: metadata("dev") });
  await client.create({
    ...{ apiVersion: `${RBAC}/v1`, kind: "RoleBinding", metadata: metadata("dev") },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "view" },
    subjects: [{ kind: "ServiceAccount", ...metadata("dev") }],
  });
  const template = {
    metadata: { labels, annotations: { "node.quorate/log": MARKUP } },
    spec: { containers: [{ name: "web", image: "web" }] },
  };
  const spec = { selector: { matchLabels: labels }, template };
  await client.create({ apiVersion: "apps/v1", kind: "Deployment", metadata: metadata("web"), spec });
  const issued = await client.request("POST", "/api/v1/namespaces/shop/serviceaccounts/dev/token", {
    spec: {},
  });
  await browser.open(`${plane.url}/ui`);
  await browser.untilShown("Log in");
  const { token } = (issued as unknown as { status: { token: string } }).status;
  await browser.evaluate(`document.querySelector("textarea").value = "${token}"`);
  await browser.click(".login button");
  await browser.untilShown("Running");
  assert.doesNotMatch(await shown(), /forbidden|Overview|secrets/);
  await keep("one-namespace");
  await browser.click(".row");
  await browser.untilShown("owned by Deployment web");
  await browser.click(".owners a:last-child");
  await browser.untilShown("kind: Deployment");
  await browser.click(".tabs a:nth-child(3)");
  await browser.untilShown("previous run");
  await showsMarkupAsText();
  await browser.evaluate("history.go(-2)");
  await browser.untilShown("kind: Pod");
  await browser.click(".tabs a:nth-child(2)");
  await browser.untilShown("Started");
  await browser.evaluate("document.body.replaceChildren(); location.reload()");
  await browser.untilShown("Started");
  await keep("object-events");
  await browser.go("Events?namespace=default");
  await browser.untilShown("Choose a namespace that you have access to");
}

async function checkSecrets(): Promise<void> {
  const [first, second] = [btoa("first password"), btoa("second password")];
  const secret = { apiVersion: "v1", kind: "Secret" };
  const applied = (key: string) => ({
    metadata: { name: "db", annotations: { [LAST_APPLIED]: `{"data":\n\n{"key":"${key}"}}\n` } },
    data: { key, ["k".repeat(200)]: key },
  });
  await client.create({ ...secret, ...applied(first) });
  await client.patch({ ...secret, name: "db" }, applied(second));
  await browser.open(`${await linkFor("cluster-admin")}/Objects/secrets/default/db`);
  await browser.untilShown("key: ••");
  assert.ok(!(await shown()).includes(second));
  await browser.click(".tabs a:last-of-type");
  await browser.untilShown("created");
  assert.match(await shown(), /key: •+ \(earlier value 1\)/);
  assert.doesNotMatch(await shown(), new RegExp(`${first}|${second}`));
  await keep("secret");
  await browser.click(".reveal");
  await browser.untilShown(first);
}

async function checkLargeIntegers(): Promise<void> {
  const large = 9_007_199_254_740_993n;
  const version = {
    ...{ name: "v1", served: true, storage: true },
    schema: { openAPIV3Schema: { type: "object", properties: { size: { type: "integer" } } } },
    additionalPrinterColumns: [{ name: "Size", type: "integer", jsonPath: ".size" }],
  };
  await client.create({
    ...{ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition" },
    metadata: { name: "disks.example.com" },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { plural: "disks", kind: "Disk" },
      versions: [version],
    },
  });
  await plane.settled();
  await client.create({ apiVersion: "example.com/v1", kind: "Disk", metadata: { name: "a" }, size: large });
  await browser.open(`${await linkFor(READ_ONLY_ROLE)}/Objects/disk`);
  await browser.untilShown(String(large));
  await browser.click(".row");
  await browser.untilShown(`size: ${large}`);
}

async function checkObjects(): Promise<void> {
  const name = (at: number) => `map-${String(at).padStart(5, "0")}`;
  const change = (at: number, text = `${at}`) => client.patch({ ...MAP, name: name(at) }, { data: { text } });
  await write(OBJECTS, Number.POSITIVE_INFINITY, (at) =>
    client.create({ ...MAP, metadata: { name: name(at) } }),
  );
  await browser.open(`${await linkFor(READ_ONLY_ROLE)}/Objects`);
  await choose("cm");
  await browser.untilShown(name(1));
  await Promise.all([write(500, WRITES_A_SECOND, (at) => change(at, "first")), browser.click(".row")]);
  await browser.untilShown("kind: ConfigMap");
  await browser.press("Escape");
  await underLoad("objects", change);
  await change(OBJECTS - 1, MARKUP);
  await browser.press("/", ...name(OBJECTS - 1));
  await browser.untilShown("\n1 of ");
  await browser.press("Enter", "j", "Enter");
  await showsMarkupAsText();
  await browser.click(".tabs a:last-of-type");
  await showsMarkupAsText("+   text: ");
}

async function checkEvents(): Promise<void> {
  await browser.press("3");
  await browser.untilShown("Reason");
  await underLoad("events", (at) =>
    client.create({
      ...{ apiVersion: "v1", kind: "Event", metadata: { name: `event-${at}` }, reason: "Tried" },
      ...{ type: at % 7 ? "Normal" : "Warning", message: `${MARKUP} ${at}` },
      involvedObject: { kind: "Pod", namespace: "default", name: `web-${at}` },
    }),
  );
  await showsMarkupAsText();
}

try {
  await plane.writeKubeconfig(join(folder, "kubeconfig"));
  for (const check of [
    checkLogin,
    checkOneNamespace,
    checkSecrets,
    checkLargeIntegers,
    checkObjects,
    checkEvents,
  ])
    await check();
  await browser.press("4");
  await browser.untilShown("workload-low");
  await plane.stop();
  await browser.untilShown("No response from this member");
  process.stdout.write("login, permissions, URLs, Secrets, keyboard, mouse and text are as they should be\n");
} finally {
  await Promise.all([browser.stop(), plane.stop()]);
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
}
