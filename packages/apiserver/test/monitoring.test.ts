/** What operators look at: request metrics, the z-pages, profiles and logs. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { Audit, AuditPolicy } from "@quorate/audit";
import { SystemClock } from "@quorate/base";
import { openDebugSocket } from "../src/diagnostics/debug-socket.ts";
import { ApiClient, type Json, responseOf } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { WebhookServer } from "./support/webhook-server.ts";
import { testWithServer } from "./support/with-server.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-monitoring-"));
const events: Json[] = [];
const verbosities: number[] = [];
const policy = AuditPolicy.from({
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  rules: [{ level: "Metadata" }],
});
const test = testWithServer({
  audit: new Audit(
    policy,
    { write: (event: string) => events.push(JSON.parse(event)) > 0 },
    new SystemClock(),
  ),
  diagnostics: { flags: { v: "2", profiling: "true" }, logsDirectory: join(folder, "logs") },
  externalHost: "fd00::7",
  setVerbosity: (verbosity) => void verbosities.push(verbosity),
});
test.after.always(() => rmSync(folder, { recursive: true, force: true }));

/** The sum of the series of a name that have all of these labels; undefined if there is none. */
async function metric(admin: ApiClient, name: string, ...labels: string[]): Promise<number | undefined> {
  const lines = (await admin.get("/metrics")).text
    .split("\n")
    .filter((line) => line.startsWith(`${name}{`) && labels.every((label) => line.includes(label)));
  return lines.length === 0
    ? undefined
    : lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

test.serial("requests have kube-apiserver's labels, and dry runs are no part of the SLI", async (t) => {
  const { admin } = t.context;
  const apply = { "content-type": "application/apply-patch+yaml" };
  await admin.request("PATCH", `${CONFIG_MAPS}/a?fieldManager=a`, configMap("a"), apply);
  await admin.delete(CONFIG_MAPS);
  await admin.post(`${CONFIG_MAPS}?dryRun=All`, configMap("b"));
  await admin.get("/readyz");
  await admin.request("MADEUP", "/anything");
  const sli = "apiserver_request_sli_duration_seconds_count";
  t.is(await metric(admin, sli, 'verb="APPLY"', 'resource="configmaps"'), 1);
  t.is(await metric(admin, sli, 'verb="DELETE"', 'scope="namespace"'), 1);
  t.is(await metric(admin, sli, 'verb="POST"'), undefined);
  t.is(await metric(admin, "apiserver_request_total", 'subresource="/readyz"', 'component=""'), 1);
  t.is(await metric(admin, "apiserver_request_total", 'verb="other"'), 1);
  t.is(await metric(admin, "kubernetes_build_info", 'minor="37"', 'git_version="v1.37.'), 1);
});

test.serial("the SLI leaves out the time of webhooks, and that of parallel ones once", async (t) => {
  const { admin, started } = t.context;
  const hooks = await WebhookServer.open(started);
  t.teardown(() => hooks.close());
  const judge = () => delay(200, { allowed: true });
  await hooks.configure(admin, "Validating", "slow", { path: "/one", judge }, { path: "/two", judge });
  await admin.post(CONFIG_MAPS, { metadata: { name: "slow", labels: { about: "slow" } } });
  const labels = ['verb="POST"', 'resource="configmaps"'];
  const whole = await metric(admin, "apiserver_request_duration_seconds_sum", ...labels, 'dry_run=""');
  const sli = await metric(admin, "apiserver_request_sli_duration_seconds_sum", ...labels);
  t.true(sli! > 0 && whole! - sli! > 0.19, `${sli} of ${whole}`);
});

test.serial("a request that times out counts as terminated", async (t) => {
  const { admin } = t.context;
  const headers = {
    ":method": "PUT",
    ":path": `${CONFIG_MAPS}/a?timeout=1ms`,
    "content-type": "application/json",
  };
  t.is((await responseOf(admin.session.request(headers))).status, 504);
  t.is(await metric(admin, "apiserver_request_terminations_total", 'verb="PUT"', 'code="504"'), 1);
});

test.serial(
  "a deprecated API shows in a metric and in the audit event, until metrics are reset",
  async (t) => {
    const { admin } = t.context;
    const requested = () => metric(admin, "apiserver_requested_deprecated_apis", 'resource="endpoints"');
    await admin.get("/api/v1/endpoints");
    t.is(await requested(), 1);
    const { annotations } = events.findLast(({ requestURI }) => requestURI === "/api/v1/endpoints");
    t.like(annotations, { "k8s.io/deprecated": "true", "k8s.io/removed-release": undefined });
    t.is((await admin.delete("/metrics")).text, "metrics reset\n");
    t.is(await requested(), undefined);
    t.is(await metric(admin, "apiserver_request_total", 'resource="endpoints"'), undefined);
    await admin.get("/api/v1/endpoints");
    t.deepEqual([await requested(), await metric(admin, "apiserver_request_total", '"endpoints"')], [1, 1]);
  },
);

test.serial("a watch list is one gzip stream whose events arrive at once, and is timed", async (t) => {
  const { admin } = t.context;
  const gzip = { "accept-encoding": "gzip" };
  await admin.post(CONFIG_MAPS, configMap("initial", { a: "x".repeat(100_000) }));
  const query = "watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan";
  const stream = admin.open("GET", `${CONFIG_MAPS}?${query}&timeoutSeconds=2`, undefined, gzip);
  const pieces: Buffer[] = [];
  stream.on("data", (piece: Buffer) => pieces.push(piece));
  const whole = responseOf(stream);
  const until = async (text: string) => {
    while (!gunzipSync(Buffer.concat(pieces), { finishFlush: 2 }).includes(text)) await once(stream, "data");
  };
  await until("initial-events-end");
  t.true(Buffer.concat(pieces).length < 10_000);
  await admin.post(CONFIG_MAPS, configMap("later", { a: "y".repeat(100_000) }));
  await until('"later"');
  const { headers, bytes } = await whole;
  t.is(headers["content-encoding"], "gzip");
  // Checks the length and the checksum too.
  t.true(gunzipSync(bytes).includes("y".repeat(100_000)));
  t.is(await metric(admin, "apiserver_watch_list_duration_seconds_count", 'scope="namespace"'), 1);
  const plain = admin.open("GET", `${CONFIG_MAPS}?watch=1`, undefined, gzip);
  t.is((await once(plain, "response"))[0]["content-encoding"], undefined);
  plain.close();
});

test("/statusz and /flagz are text, or objects for a client that names their kind", async (t) => {
  const { admin } = t.context;
  const as = (type: string, version: string, kind: string) => ({
    accept: `application/${type};v=${version};g=config.k8s.io;as=${kind}`,
  });
  t.regex((await admin.get("/statusz")).text, /^\napiserver statusz\n.*\nEmulation version: 1\.37\n/s);
  t.true(
    (await admin.get("/flagz", { accept: "application/json,text/plain" })).text.endsWith(
      "\nprofiling=true\nv=2\n",
    ),
  );
  const status = await admin.get("/statusz", as("json", "v1beta1", "Statusz"));
  t.is(status.headers["content-type"], "application/json;g=config.k8s.io;v=v1beta1;as=Statusz");
  t.like(status.json, { kind: "Statusz", metadata: { name: "apiserver" }, binaryVersion: "1.37.2" });
  t.is(status.json.paths.join(" "), "/flagz /healthz /livez /logs /metrics /readyz /statusz /version");
  const old = await admin.get("/flagz", as("yaml", "v1alpha1", "Flagz"));
  t.regex(old.text, /^apiVersion: config.k8s.io\/v1alpha1\nflags:\n {2}profiling: "true"/);
  t.regex(String(old.headers["warning"]), /flagz endpoint is deprecated/);
  for (const accept of [
    { accept: "application/json" },
    as("json", "v1beta1", "Statusz"),
    as("json", "v1", "Flagz"),
  ]) {
    t.is((await admin.get("/flagz", accept)).status, 406);
  }
});

test("discovery names the external host", async (t) => {
  const { admin, started } = t.context;
  const [{ serverAddress }] = (await admin.get("/api")).json.serverAddressByClientCIDRs;
  t.is(serverAddress, `[fd00::7]:${started.server.port}`);
});

test("profiles are in pprof's format, one of a kind at a time; the verbosity can be set", async (t) => {
  const { admin } = t.context;
  const paths = [
    "profile?seconds=1",
    "profile?seconds=1",
    "allocs?seconds=1",
    "heap",
    "goroutine",
    "profile?seconds=x",
  ];
  const responses = await Promise.all(paths.map((path) => admin.get(`/debug/pprof/${path}`)));
  t.deepEqual(
    responses.map(({ status }) => status),
    [200, 500, 200, 200, 404, 400],
  );
  t.true(gunzipSync(responses[0]!.bytes).includes("nanoseconds"));
  t.true(gunzipSync(responses[3]!.bytes).includes("old_space"));
  t.is((await admin.put("/debug/flags/v", "4")).text, "successfully set klog.logging.verbosity to 4\n");
  t.is((await admin.put("/debug/flags/v", "x")).status, 400);
  t.is((await admin.get("/debug/flags/v")).status, 406);
  t.deepEqual(verbosities, [4]);
});

test("none of these paths is open to a user without permissions", async (t) => {
  const { started } = t.context;
  const jane = new ApiClient(started.server.url, started.ca, await started.issue("O=dev, CN=jane"));
  t.teardown(() => jane.close());
  for (const path of ["/statusz", "/flagz", "/logs/", "/debug/pprof/heap"])
    t.is((await jane.get(path)).status, 403);
  t.is((await jane.put("/debug/flags/v", "9")).status, 403);
  t.is((await jane.delete("/metrics")).status, 403);
});

test("/logs serves its directory as text, and nothing outside of it", async (t) => {
  const { admin } = t.context;
  mkdirSync(join(folder, "logs", "a&b"), { recursive: true });
  writeFileSync(join(folder, "logs", "a&b", "x.html"), "z".repeat(70_000));
  writeFileSync(join(folder, "outside"), "no");
  t.is((await admin.get("/logs")).headers["location"], "logs/");
  t.true((await admin.get("/logs/")).text.includes('<a href="a%26b/">a&#38;b/</a>'));
  const file = await admin.get("/logs/a%26b/x.html");
  t.deepEqual([file.text.length, file.headers["content-type"]], [70_000, "text/plain; charset=utf-8"]);
  t.is((await admin.get("/logs/none")).status, 404);
  for (const path of ["../outside", "%2e%2e%2foutside"]) t.is((await admin.get(`/logs/${path}`)).status, 400);
});

(process.platform === "win32" ? test.skip : test)(
  "the debug socket serves profiles and replaces no file",
  async (t) => {
    const socketPath = join(folder, "debug.sock");
    const socket = await openDebugSocket(socketPath);
    const [response] = await once(get({ socketPath, path: "/debug/pprof/heap" }), "response");
    socket.close();
    t.is(response.on("error", () => {}).statusCode, 200);
    writeFileSync(join(folder, "file"), "");
    await t.throwsAsync(openDebugSocket(join(folder, "file")), { code: "BAD_FLAGS" });
  },
);
