/**
 * Checks kubernetes-mixin's API server rules, alerts and dashboard against a member and a real Prometheus:
 *
 *   node scripts/check-mixin.ts MIXIN_CHECKOUT [flags of quorate serve]
 *
 * Needs `prometheus` and `jsonnet` on the PATH, and `jb install` run in the checkout. All is on loopback.
 * The rules keep their windows and their `for`, so it takes about three minutes. Exits with 1 if a query has
 * no data, or if KubeAPIErrorBudgetBurn is active before there are errors or does not fire after them.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { Agent, createServer, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { freePorts } from "../packages/base/src/contract/free-ports.ts";
import { issueCa, issueCertificate } from "../packages/cluster-pki/src/ca.ts";
import { CLUSTER, readMixin } from "./mixin/read-mixin.ts";

const COMMAND = fileURLToPath(new URL("../packages/quorate/bin/quorate.mjs", import.meta.url));
const MAPS = "/api/v1/namespaces/default/configmaps";
const BURN = 'ALERTS{alertname="KubeAPIErrorBudgetBurn"}';
/** The series that an alert reads. */
const SELECTOR = /\b(?:(?:apiserver|aggregator|kubernetes|rest_client)_[\w:]+|up)\b(?:\{[^}]*\})?/g;
/** Only a Go program has this metric. */
const GO_ONLY = /^go_goroutines/;

const [checkout, ...serveFlags] = process.argv.slice(2);
if (checkout === undefined) throw new Error("usage: check-mixin.ts MIXIN_CHECKOUT [flags of quorate serve]");
const mixin = readMixin(checkout);
const folder = await mkdtemp(join(tmpdir(), "quorate-mixin-"));
const pki = (name: string) => join(folder, "member", "pki", name);
const [apiPort, peerPort, prometheusPort, webhookPort] = await freePorts(4);
let agent: Agent | undefined;
let failures = 0;

async function call(method: string, path: string, body?: object): Promise<number> {
  const headers = {
    "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
  };
  const sent = request({ host: "127.0.0.1", port: apiPort, method, path, headers, agent });
  const [response] = await once(sent.end(body && JSON.stringify(body)), "response");
  await once(response.resume(), "end");
  return response.statusCode;
}

async function hasData(query: string): Promise<boolean> {
  const url = `http://127.0.0.1:${prometheusPort}/api/v1/query?${new URLSearchParams({ query })}`;
  const { data } = (await (await fetch(url)).json()) as { data: { result: { value: [number, string] }[] } };
  return data.result.some(({ value }) => value[1] !== "NaN");
}

/** Repeats `step` until it returns true; a step that throws has not succeeded yet. */
async function until(seconds: number, step: () => Promise<boolean>): Promise<boolean> {
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await pause(500)) {
    if (await step().catch(() => false)) return true;
  }
  return false;
}

function report(isRight: boolean, what: string): void {
  if (!isRight) failures++;
  console.log(`${isRight ? "ok    " : "FAILED"} ${what}`);
}

async function reportData(what: string, queries: readonly string[]): Promise<void> {
  const empty: string[] = [];
  for (const query of queries) if (!(await hasData(query))) empty.push(query);
  const count = `${queries.length - empty.length} of ${queries.length} ${what} have data`;
  report(queries.length > 0 && empty.length === 0, [count, ...empty].join("\n         "));
}

/** Reads of every scope, and writes that also give a controller work. */
async function goodRequests(): Promise<void> {
  for (const path of [MAPS, "/api/v1/configmaps", "/api/v1/namespaces/default"]) await call("GET", path);
  await call("DELETE", `${MAPS}/kube-root-ca.crt`);
}

async function badRequests(): Promise<void> {
  await call("POST", "/api/v1/namespaces/default/secrets", { metadata: { generateName: "s-" } });
  await call("GET", `${MAPS}/none?resourceVersion=999999999&timeout=100ms`);
}

/** A webhook for Secrets whose server responds with 500, and an aggregated API without a server. */
async function breakThings(caBundle: string): Promise<void> {
  const webhook = {
    name: "broken.example.com",
    clientConfig: { url: `https://127.0.0.1:${webhookPort}`, caBundle },
    rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["secrets"] }],
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
  };
  const configurations = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
  await call("POST", configurations, { metadata: { name: "broken" }, webhooks: [webhook] });
  // Only an APIService that was available counts as an error; one without a Service is.
  const services = "/apis/apiregistration.k8s.io/v1/apiservices";
  const metadata = { name: "v1.example.com" };
  const spec = { group: "example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 };
  await call("POST", services, { metadata, spec });
  await pause(2_000);
  await call("PATCH", `${services}/${metadata.name}`, {
    spec: { service: { namespace: "default", name: "none" } },
  });
}

async function writePrometheusFiles(): Promise<string> {
  const scrape = {
    job_name: "kube-apiserver",
    scheme: "https",
    tls_config: { ca_file: pki("ca.crt"), cert_file: pki("admin.crt"), key_file: pki("admin.key") },
    static_configs: [{ targets: [`127.0.0.1:${apiPort}`], labels: { cluster: CLUSTER } }],
  };
  const global = { scrape_interval: "5s", evaluation_interval: "5s" };
  const file = join(folder, "prometheus.json");
  await writeFile(join(folder, "rules.json"), JSON.stringify({ groups: mixin.groups }));
  await writeFile(file, JSON.stringify({ global, rule_files: ["rules.json"], scrape_configs: [scrape] }));
  return file;
}

const ca = await issueCa("webhook-ca");
const leaf = await issueCertificate(ca, { commonName: "hook", hosts: ["127.0.0.1"], usages: ["serverAuth"] });
const webhook = createServer({ cert: leaf.certificate, key: leaf.key }, (_, response) =>
  response.writeHead(500).end(),
);
webhook.listen(webhookPort, "127.0.0.1");
const memberFlags = [
  ...[`--data-dir=${join(folder, "member")}`, "--bind-address=127.0.0.1", `--secure-port=${apiPort}`],
  ...[`--listen-peer-urls=https://127.0.0.1:${peerPort}`, ...serveFlags],
];
const children = [spawn(process.execPath, [COMMAND, "serve", ...memberFlags], { stdio: "ignore" })];
try {
  const isReady = await until(60, async () => {
    const [trusted, cert, key] = await Promise.all(
      ["ca.crt", "admin.crt", "admin.key"].map((name) => readFile(pki(name))),
    );
    agent = new Agent({ ca: trusted, cert, key });
    return (await call("GET", "/readyz")) === 200;
  });
  if (!isReady) throw new Error("the member did not become ready");
  const prometheusFlags = [
    `--config.file=${await writePrometheusFiles()}`,
    `--storage.tsdb.path=${join(folder, "tsdb")}`,
    `--web.listen-address=127.0.0.1:${prometheusPort}`,
  ];
  children.push(spawn("prometheus", prometheusFlags, { stdio: "ignore" }));
  await once(children[1]!, "spawn");
  await until(30, () => goodRequests().then(() => false));
  report(!(await hasData(BURN)), "KubeAPIErrorBudgetBurn is not active while requests succeed");
  await breakThings(btoa(ca.certificate));
  const fires = await until(240, async () => {
    await goodRequests();
    await badRequests();
    return hasData(BURN.replace("}", ',alertstate="firing"}'));
  });
  report(fires, "KubeAPIErrorBudgetBurn fires while a third of the requests fail");
  const rules = mixin.groups.flatMap((group) => group.rules);
  const seriesOf = ({ record, labels = {} }: (typeof rules)[number]) =>
    `${record}{${Object.entries(labels).map(([name, value]) => `${name}="${value}"`)}}`;
  await reportData("recording rules", rules.filter(({ record }) => record).map(seriesOf));
  const alerts = rules.filter(({ alert }) => alert);
  const selectors = new Set(alerts.flatMap(({ expr }) => expr.match(SELECTOR) ?? []));
  await reportData(`selectors of ${alerts.length} alerts`, [...selectors]);
  await reportData(
    "dashboard queries",
    mixin.queries.filter((query) => !GO_ONLY.test(query)),
  );
  for (const query of mixin.queries.filter((one) => GO_ONLY.test(one))) console.log(`absent ${query}`);
} finally {
  webhook.close().closeAllConnections();
  const running = children.filter((child) => child.exitCode === null && child.pid !== undefined);
  await Promise.all(running.map((child) => child.kill("SIGTERM") && once(child, "exit")));
  await rm(folder, { recursive: true, force: true });
}
process.exitCode = failures === 0 ? 0 : 1;
