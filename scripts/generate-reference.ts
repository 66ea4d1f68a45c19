/**
 * Writes docs/flags.md and docs/metrics.md: `node scripts/generate-reference.ts`. Starts a member and a store
 * on loopback for some seconds, in a folder of their own.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { freePorts } from "../packages/base/src/contract/free-ports.ts";
import { flagsPage } from "./reference/flags.ts";
import { metricsOf, metricsPage } from "./reference/metrics.ts";

const COMMAND = fileURLToPath(new URL("../packages/quorate/bin/quorate.mjs", import.meta.url));
const DOCS = fileURLToPath(new URL("../docs/", import.meta.url));
const READY_MS = 60_000;

/** Asks until there is an answer. */
async function untilAnswered(ask: () => Promise<string>): Promise<string> {
  for (const end = Date.now() + READY_MS; ; await pause(200)) {
    try {
      return await ask();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

function getWithCertificate(url: string, kubeconfig: string): Promise<string> {
  const field = (name: string) => new RegExp(`${name}: "?([^"\\s]+)`).exec(kubeconfig)?.[1] ?? "";
  const data = (name: string) => Buffer.from(field(`${name}-data`), "base64");
  const tls = {
    ca: data("certificate-authority"),
    cert: data("client-certificate"),
    key: data("client-key"),
  };
  return new Promise((resolve, reject) => {
    const call = request(`${field("server")}${url}`, tls, (response) => {
      let text = "";
      response.on("data", (part) => {
        text += String(part);
      });
      response.on("end", () => (response.statusCode === 200 ? resolve(text) : reject(new Error(text))));
    });
    call.on("error", reject);
    call.end();
  });
}

function start(args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [COMMAND, ...args], { stdio: "ignore" });
}

async function stop(child: ChildProcess): Promise<void> {
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  await ended;
}

const folder = await mkdtemp(join(tmpdir(), "quorate-reference-"));
const [apiPort, clientPort, peerPort] = await freePorts(3);
const client = `http://127.0.0.1:${clientPort}`;
const peer = `http://127.0.0.1:${peerPort}`;
/** Parts that have metrics only where they are configured. */
const CONFIGURED = {
  "audit-policy-file": { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] },
  "authentication-config": { apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthenticationConfiguration" },
  "authorization-config": {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AuthorizationConfiguration",
    authorizers: [{ type: "RBAC", name: "rbac" }],
  },
  "encryption-provider-config": {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers: [{ identity: {} }] }],
  },
};
const serveFlags = ["--audit-log-path", join(folder, "audit.log"), "--backup-url", join(folder, "backup")];
for (const [flag, content] of Object.entries(CONFIGURED)) {
  await writeFile(join(folder, flag), JSON.stringify(content));
  serveFlags.push(`--${flag}`, join(folder, flag));
}
const children = [
  start([
    "cluster",
    "--members",
    "1",
    "--data-dir",
    join(folder, "api"),
    "--base-port",
    String(apiPort),
    "--",
    ...serveFlags,
  ]),
  start([
    ...["store", "--data-dir", join(folder, "store"), "--backup-url", join(folder, "backup")],
    ...["--listen-client-urls", client, "--advertise-client-urls", client],
    ...[
      "--listen-peer-urls",
      peer,
      "--initial-advertise-peer-urls",
      peer,
      "--initial-cluster",
      `default=${peer}`,
    ],
  ]),
];
try {
  const member = await untilAnswered(async () => {
    const kubeconfig = await readFile(join(folder, "api", "kubeconfig"), "utf8");
    await getWithCertificate("/readyz", kubeconfig);
    return getWithCertificate("/metrics", kubeconfig);
  });
  const store = await untilAnswered(async () => (await fetch(`${client}/metrics`)).text());
  await writeFile(join(DOCS, "metrics.md"), metricsPage(metricsOf(member), metricsOf(store)));
  await writeFile(join(DOCS, "flags.md"), await flagsPage());
} finally {
  await Promise.all(children.map(stop));
  await rm(folder, { recursive: true, force: true });
}
