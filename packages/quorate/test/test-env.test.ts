import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import test from "ava";

const COMMAND = fileURLToPath(new URL("../bin/quorate.mjs", import.meta.url));

function run(args: readonly string[]): Promise<{ code: number | null; out: string; err: string }> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [COMMAND, "test-env", ...args]);
    const texts = { out: "", err: "" };
    child.stdout.on("data", (part) => {
      texts.out += String(part);
    });
    child.stderr.on("data", (part) => {
      texts.err += String(part);
    });
    child.on("close", (code) => resolve({ code, ...texts }));
  });
}

const PROGRAM = `
  const { existsSync, readFileSync } = require("node:fs");
  const { KUBECONFIG, KUBEBUILDER_ASSETS } = process.env;
  const [, server] = /server: (\\S+)/.exec(readFileSync(KUBECONFIG, "utf8"));
  const programs = ["etcd", "kube-apiserver"].every((name) => existsSync(KUBEBUILDER_ASSETS + "/" + name));
  console.log(server, programs, KUBEBUILDER_ASSETS);
  process.exit(7);
`;

test("a command finds a control plane of its own, and what it ends with is passed on", async (t) => {
  const { code, out } = await run(["--", process.execPath, "-e", PROGRAM]);
  t.is(code, 7);
  t.regex(out, /^https:\/\/127\.0\.0\.1:\d+ true \//);
});

test("without a command, or with one that is not there, it says so", async (t) => {
  const nothing = await run([]);
  t.is(nothing.code, 2);
  t.regex(nothing.err, /say what to run/);
  const missing = await run(["--", "no-such-program-anywhere"]);
  t.is(missing.code, 127);
  t.regex(missing.err, /no-such-program-anywhere: there is no such program/);
});

const withScript = spawnSync("script", ["-qec", "true", "/dev/null"]).status === 0 ? test : test.skip;

/** Sends test-env a SIGINT, as a terminal does, and then a SIGTERM; its exit code counts its own SIGINTs. */
const COUNTS_INTERRUPTS = `
  let count = 0;
  process.on("SIGINT", () => count++).on("SIGTERM", () => setImmediate(() => process.exit(count)));
  for (const signal of ["SIGINT", "SIGTERM"]) process.kill(process.ppid, signal);
  setTimeout(() => process.exit(9), 60_000);
`;

withScript("a terminal's Ctrl-C, which reaches the command too, is not passed on", async (t) => {
  const env = { ...process.env, SHELL: "/bin/sh", NODE: process.execPath, COMMAND, CODE: COUNTS_INTERRUPTS };
  const line = 'exec "$NODE" "$COMMAND" test-env -- "$NODE" -e "$CODE"';
  t.deepEqual(await once(spawn("script", ["-qec", line, "/dev/null"], { env }), "exit"), [0, null]);
});

/** Orders faults by chance, and prints the codes that it meets. */
const MEETS_FAULTS = `
  const config = require("node:fs").readFileSync(process.env.KUBECONFIG, "utf8");
  const field = (name) => new RegExp(name + ": (\\\\S+)").exec(config)[1];
  const pem = (name) => Buffer.from(field(name + "-data"), "base64");
  const tls = { ca: pem("authority"), cert: pem("certificate"), key: pem("key") };
  const ask = (method, path, body) => new Promise((done) => require("node:https")
    .request(field("server") + path, { method, ...tls }, (answer) => done(answer.resume().statusCode))
    .end(body));
  ask("POST", "/test-plane/faults", '{"fault":"unavailable","chance":0.5}').then(async () => {
    for (let i = 0; i < 16; i++) console.log(await ask("GET", "/api/v1/pods"));
  });
`;

test("the trace of one run gives the next one the same faults", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-trace-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const [file, command] = [join(folder, "trace.json"), ["--", process.execPath, "-e", MEETS_FAULTS]];
  const first = await run(["--seed=5", `--trace=${file}`, ...command]);
  t.regex(first.out, /200\n503/);
  t.deepEqual(await run([`--replay=${file}`, ...command]), first);
});

/** Requests four APIs; fails on 1.35, and interrupts test-env on 1.37. */
const USES_APIS = `
  const config = require("node:fs").readFileSync(process.env.KUBECONFIG, "utf8");
  const field = (name) => new RegExp(name + ": (\\\\S+)").exec(config)[1];
  const [ca, cert, key] = ["certificate-authority", "client-certificate", "client-key"].map((name) =>
    Buffer.from(field(name + "-data"), "base64"));
  const get = (path) => new Promise((done) => require("node:https").get(field("server") + path,
    { ca, cert, key, agent: false, headers: { "user-agent": "suite/1" } },
    (response) => done(response.resume())));
  const paths = ["/api/v1/endpoints", "/apis/extensions/v1beta1/ingresses", "/apis/example.com/v1/widgets",
    "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies"];
  Promise.all(paths.map(get)).then(() => {
    if (process.env.QUORATE_KUBERNETES_VERSION === "1.35") process.exit(3);
    process.kill(process.ppid, "SIGINT");
    setTimeout(() => {}, 60_000);
  });
`;

test("several versions: it goes on after a failure, stops at Ctrl-C, and reports", async (t) => {
  const { code, out } = await run([
    "--kubernetes-version=1.35,1.37,1.34",
    "--",
    process.execPath,
    "-e",
    USES_APIS,
  ]);
  t.is(code, 130);
  t.regex(out, /^1\.35 .* failed \(exit code 3\)\n1\.37 .* interrupted\n1\.34 .* skipped$/m);
  t.regex(out, /^v1 endpoints +deprecated +1\.35,1\.37 +suite .*EndpointSlice$/m);
  t.regex(out, /^extensions\/v1beta1 ingresses +removed \(404\) .* use networking\.k8s\.io\/v1 ingresses$/m);
  t.regex(out, /mutatingadmissionpolicies +added in 1\.36 \(404\) +1\.35 /);
  t.notRegex(out, /widgets/);
});
