// Runs in its own process: it changes the PATH.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import test, { type ExecutionContext } from "ava";
import { create } from "tar";
import { startControlPlane } from "../src/control-plane.ts";
import { writeEnvtestAssets } from "../src/envtest-assets.ts";
import { readCrds, readManifests } from "../src/manifests.ts";

const definition = (name: string) =>
  `apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: { name: ${name} }\n`;
const namesIn = async (name: string) => (await readCrds(name)).map(({ metadata }) => metadata.name);

const PATH = process.env["PATH"];
const withKubectl = spawnSync("kubectl", ["kustomize", "--help"]).status === 0 ? test.serial : test.skip;
// Whether this machine has a helm is not to matter.
process.env["PATH"] = "/nowhere";

async function folderOf(t: ExecutionContext, files: Record<string, string>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-manifests-"));
  t.teardown(() => rm(folder, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  return folder;
}

test("a chart gives its CRDs and those of its subcharts: as a folder, packed, by URL", async (t) => {
  const cwd = await folderOf(t, {
    "app/Chart.yaml": "name: app",
    "app/crds/own.yaml": definition("own"),
    "app/templates/map.yaml": "{{ if .Values.map }}",
    "app/charts/open/crds/a.yaml": definition("open"),
    "packed/crds/a.yaml": definition("packed"),
  });
  const file = join(cwd, "app.tgz");
  await create({ cwd, gzip: true, file: join(cwd, "app/charts/packed-1.tgz") }, ["packed"]);
  await create({ cwd, gzip: true, file }, ["app"]);
  const bytes = await readFile(file);
  const server = createServer(({ url }, answer) =>
    answer.end(url === "/cut" ? bytes.subarray(0, 99) : bytes),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const name of [join(cwd, "app"), file, url])
    t.deepEqual(await namesIn(name), ["open", "packed", "own"]);
  await t.throwsAsync(namesIn(`${url}/cut`), { code: "BAD_MANIFEST", message: /no whole \.tgz/ });
  await t.throwsAsync(readManifests(file), { message: /its templates need helm on the PATH/ });
});

test("without kustomize its files are skipped with a warning; YAML is read as by kubectl", async (t) => {
  const folder = await folderOf(t, {
    "bases/a.yaml": definition("a"),
    "kustomization.yaml": "resources: [bases/a.yaml]",
    "patches/a.yaml": definition("a"),
    "pod.yaml": "{ apiVersion: v1, kind: Pod, metadata: { name: 2024-01-01 }, mode: 0644 }",
  });
  t.deepEqual(await namesIn(folder), ["a"]);
  const warnings: string[] = [];
  const objects = await readManifests(folder, (text) => warnings.push(text));
  t.like(objects[1], { metadata: { name: "2024-01-01" }, mode: 0o644 });
  t.regex(warnings.join(), /needs kustomize or kubectl.*read without kustomization\.yaml/);
  await t.throwsAsync(readManifests(join(folder, "kustomization.yaml")), { message: /needs kustomize/ });
  await t.throwsAsync(namesIn(join(folder, "pod.yaml")), { message: /has no CustomResourceDefinition/ });
});

test("files that were joined may have several byte order marks, and a List null for its items", async (t) => {
  const documents = [definition("a"), definition("b"), "{ apiVersion: v1, kind: List, items: null }\n"];
  const folder = await folderOf(t, { "all.yaml": documents.map((text) => `\ufeff${text}`).join("---\r\n") });
  t.deepEqual(await namesIn(folder), ["a", "b"]);
});

test("a folder may hold an editor's lock and a folder named like a file, but no broken link", async (t) => {
  const folder = await folderOf(t, { "a.yaml": definition("a"), "more.yaml/b.yaml": definition("b") });
  await symlink("user@host.123", join(folder, ".#a.yaml"));
  t.deepEqual(await namesIn(folder), ["a", "b"]);
  await symlink("moved.yaml", join(folder, "c.yaml"));
  await t.throwsAsync(namesIn(folder), { code: "BAD_MANIFEST", message: /c\.yaml/ });
});

test.serial("envtest gets a kubectl that a relative entry of the PATH names", async (t) => {
  const folder = await folderOf(t, { "bin/kubectl": "program" });
  process.env["PATH"] = relative(".", join(folder, "bin"));
  t.teardown(() => Object.assign(process.env, { PATH: "/nowhere" }));
  const assets = join(folder, "a/b/c/d/e/f/g/h");
  await mkdir(assets, { recursive: true });
  await writeEnvtestAssets(assets);
  t.is(await readFile(join(assets, "kubectl"), "utf8"), "program");
});

test.serial("charts and nodes get the Kubernetes version of the control plane", async (t) => {
  const map = '{ apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { args: \\"$*\\" } }';
  const folder = await folderOf(t, { "app/Chart.yaml": "name: app" });
  await writeFile(join(folder, "helm"), `#!/bin/sh\necho "${map}"\n`, { mode: 0o755 });
  process.env["PATH"] = folder;
  t.teardown(() => Object.assign(process.env, { PATH: "/nowhere" }));
  await using plane = await startControlPlane({ version: "1.35", nodes: 1, objects: join(folder, "app") });
  const { data } = await plane.client.get({ apiVersion: "v1", kind: "ConfigMap", name: "a" });
  t.regex(data.args, /--kube-version=v1\.35\.\d+( |$)/);
  const { status } = await plane.client.get({ apiVersion: "v1", kind: "Node", name: "node-1" });
  t.regex(status.nodeInfo.kubeletVersion, /^v1\.35\.\d+$/);
});

withKubectl("a folder with a kustomization is read as kubectl apply -k reads it", async (t) => {
  process.env["PATH"] = PATH;
  t.teardown(() => Object.assign(process.env, { PATH: "/nowhere" }));
  const folder = await folderOf(t, {
    "kustomization.yaml": "{ resources: [a.yaml], namePrefix: x-, namespace: shop }",
    "a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }",
  });
  t.like((await readManifests(folder))[0], { metadata: { name: "x-a", namespace: "shop" } });
});
