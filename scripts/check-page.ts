/**
 * Tries the live page in a Chromium of the PATH: `node scripts/check-page.ts [FOLDER]`. Fails where login,
 * rights, keyboard or users' text are wrong; prints how frames come under load. FOLDER gets pictures of that.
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
const plane = await startControlPlane();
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
  if (process.argv[2]) await writeFile(join(process.argv[2], `${view}.png`), await browser.picture());
}

async function choose(resource: string): Promise<void> {
  await browser.untilShown(resource);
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

async function checkObjects(): Promise<void> {
  const name = (at: number) => `map-${String(at).padStart(5, "0")}`;
  const change = (at: number, text = `${at}`) => client.patch({ ...MAP, name: name(at) }, { data: { text } });
  await write(OBJECTS, Number.POSITIVE_INFINITY, (at) =>
    client.create({ ...MAP, metadata: { name: name(at) } }),
  );
  await browser.open(`${await linkFor(READ_ONLY_ROLE)}/Objects`);
  await choose("configmaps");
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
  await browser.click(".tools button:last-child");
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
  for (const check of [checkLogin, checkObjects, checkEvents]) await check();
  await browser.press("4");
  await browser.untilShown("workload-low");
  await plane.stop();
  await browser.untilShown("No response from this member");
  process.stdout.write("login, rights, keyboard, mouse and text are as they should be\n");
} finally {
  await Promise.all([browser.stop(), plane.stop()]);
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
}
