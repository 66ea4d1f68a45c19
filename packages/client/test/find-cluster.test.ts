import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import test from "ava";
import { findCluster, withClient } from "../src/find-cluster.ts";

const home = mkdtempSync(join(tmpdir(), "find-cluster-"));
process.chdir(home);
test.after.always(() => rmSync(home, { recursive: true }));

function write(file: string, content: unknown): string {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, typeof content === "string" ? content : JSON.stringify(content));
  return file;
}
const cluster = (name: string, ca = "YQ==") => ({
  name,
  cluster: { server: `https://${name}.invalid`, "certificate-authority-data": ca },
});
const context = (name: string, more = {}) => ({ name, context: { cluster: name, ...more } });
const config = (name: string) => ({
  "current-context": name,
  clusters: [cluster(name)],
  contexts: [context(name)],
});

test("flags come first, then KUBECONFIG, then .quorate, then ~/.kube/config", async (t) => {
  const found = async (flags = {}, env = {}) => (await findCluster(flags, { HOME: home, ...env })).context;
  await t.throwsAsync(found(), { code: "CLUSTER_NOT_FOUND" });
  write(".kube/config", config("home"));
  t.is(await found(), "home");
  write(".quorate/kubeconfig", config("local"));
  t.is(await found({}, { KUBECONFIG: "" }), "local");
  t.is(await found({ context: "home" }), "home");
  const env = { KUBECONFIG: write("env", config("env")) };
  t.is(await found({}, env), "env");
  t.is(await found({ dataDir: ".quorate" }, env), "local");
  t.is(await found({ kubeconfig: write("flag", config("flag")) }, env), "flag");
  await t.throwsAsync(found({}, { KUBECONFIG: "absent" }), { message: /KUBECONFIG=absent names no file/ });
  await t.throwsAsync(found({ context: "x" }, env), { code: "BAD_FLAGS", message: /"x": it has env/ });
});

test("files merge by name, the first wins, and paths are relative to their own file", async (t) => {
  write("b/token", "secret\n");
  const files = [
    "absent",
    write("empty", ""),
    write("a/config", {
      "current-context": "one",
      contexts: [context("one", { user: "u", namespace: "n" })],
    }),
    write("b/config", { ...config("two"), users: [{ name: "u", user: { tokenFile: "token" } }] }),
    write("c/config", config("one")),
  ];
  const found = await findCluster({}, { KUBECONFIG: files.join(delimiter) });
  t.like(found, {
    namespace: "n",
    file: "c/config",
    endpoint: { url: "https://one.invalid", token: "secret" },
  });
});

test("members are those with the context's CA, and --context turns failover off", async (t) => {
  const kubeconfig = write("members", {
    "current-context": "quorate-m2",
    clusters: [cluster("quorate-m1"), cluster("quorate-m2"), cluster("other", "Yg==")],
    contexts: [context("quorate-m2"), context("other")],
  });
  t.deepEqual((await findCluster({ kubeconfig })).urls, [
    "https://quorate-m2.invalid",
    "https://quorate-m1.invalid",
  ]);
  t.is((await findCluster({ kubeconfig, context: "quorate-m2" })).urls.length, 1);
  t.deepEqual((await findCluster({ kubeconfig, context: "other" })).members, [
    { name: "other", url: "https://other.invalid" },
  ]);
});

test("a server that is silent or down is not tried again", async (t) => {
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.on("error", () => {}).resume();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const get = (options = {}) =>
    withClient({ endpoint: { url }, urls: [url] }, (one) => one.get("/"), options);
  await t.throwsAsync(get({ connectTimeoutMs: 200 }), { message: /no connection within/ });
  await new Promise((resolve) => server.close(resolve));
  t.true(connections <= 1);
  await t.throwsAsync(get({ backoffMs: [600_000] }), { message: /is the cluster started/ });
});
