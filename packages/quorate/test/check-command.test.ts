/** `quorate check`: all findings at once, from manifests, command lines, snapshots and running stores. */
import { createCipheriv } from "node:crypto";
import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ENDPOINT_FLAGS, openExternalEtcd } from "@quorate/store-server/external-etcd";
import test from "ava";
import { checkCluster } from "../src/commands/check/check-cluster.ts";
import { readCommandLines } from "../src/commands/check/command-lines.ts";
import { renderTable } from "../src/terminal/render-table.ts";
import { aloneFlags, startStore } from "./store-process.ts";
import { runCommand } from "./support/run-command.ts";

const folder = await mkdtemp(join(tmpdir(), "quorate-check-test-"));
test.after.always(() => rm(folder, { recursive: true, force: true }));

async function write(name: string, content: string | object): Promise<string> {
  await writeFile(join(folder, name), typeof content === "string" ? content : JSON.stringify(content));
  return join(folder, name);
}

async function findingsOf(file: string): Promise<string[]> {
  const { programs } = await checkCluster(await readCommandLines(file), {});
  return programs.flatMap(({ flags }) => flags.map(({ flag, result }) => `${flag} ${result}`)).sort();
}

test("every rejected and ignored flag of a manifest is reported", async (t) => {
  const manifest = `\ufeffkind: Pod
spec:
  containers:
  - name: kube-apiserver
    env: [{name: PORT, value: "6443"}, {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
    command:
    - kube-apiserver
    - --secure-port=$(PORT)
    - --advertise-address=$(IP)
    - --no-such-flag=1
    - --event_ttl=soon
    - --enable-admission-plugins=NoSuchPlugin
    - --watch-cache=false
    - --etcd-servers=http://127.0.0.1:1
    - --etcd-servers-overrides=pods
    - --feature-gates=NoSuchGate=true
    - --audit-policy-file=${folder}/absent.yaml
    - --tls-cert-file=${folder}/absent.crt
    - --tls-private-key-file=${folder}/absent.key
`;
  t.deepEqual(await findingsOf(await write("apiserver.yaml", manifest.replaceAll("\n", "\r\n"))), [
    "--advertise-address unchecked",
    "--audit-policy-file rejected",
    "--enable-admission-plugins rejected",
    "--etcd-servers-overrides rejected",
    "--event-ttl rejected",
    "--feature-gates warning",
    "--no-such-flag rejected",
    "--tls-cert-file rejected",
    "--tls-private-key-file unchecked",
    "--watch-cache ignored",
  ]);
});

test("etcd's flags are read from a systemd unit, and its data directory stays empty", async (t) => {
  const data = join(folder, "data");
  await mkdir(data);
  const unit = `[Service]\n# etcd --old\nExecStart=/usr/bin/etcd --name "a b" --data-dir ${data} --auto-tls \\
    --listen-client-urls https://127.0.0.1:1 --advertise-client-urls https://127.0.0.1:1 \\
    --max-wals=3 --nothing=1 --election-timeout=60000 --log-level loud \\
    --log-outputs=${data}/log\nRestart=always\n`;
  t.deepEqual(await findingsOf(await write("etcd.service", unit)), [
    "--election-timeout rejected",
    "--log-level rejected",
    "--max-wals ignored",
    "--nothing rejected",
  ]);
  t.deepEqual(await readdir(data), []);
});

test("a file that starts neither program is rejected", async (t) => {
  const pod = { kind: "Pod", spec: { containers: [{ name: "web", command: ["nginx"] }] } };
  await t.throwsAsync(readCommandLines(await write("web.json", pod)), { message: /neither kube-apiserver/ });
});

test("a running store and its snapshot give the same unreadable objects, and stay unchanged", async (t) => {
  const secret = Buffer.alloc(32, 7);
  const object = (kind: string, apiVersion = "v1") =>
    JSON.stringify({ apiVersion, kind, metadata: { name: "a" } });
  const encrypted = (keyName: string) => {
    const cipher = createCipheriv("aes-256-cbc", secret, Buffer.alloc(16));
    const head = [Buffer.from(`k8s:enc:aescbc:v1:${keyName}:`), Buffer.alloc(16)];
    return Buffer.concat([...head, cipher.update(object("Secret")), cipher.final()]);
  };
  const names = { plural: "cats", singular: "cat", kind: "Cat", listKind: "CatList" };
  const schema = { openAPIV3Schema: { type: "object" } };
  const crd = JSON.stringify({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "cats.example.com" },
    spec: {
      group: "example.com",
      names,
      scope: "Cluster",
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
    status: { acceptedNames: names, conditions: [{ type: "Established", status: "True" }] },
  });
  const url = await startStore(t, aloneFlags(join(folder, "store"))).readyUrl();
  const kv = await openExternalEtcd({ servers: [url] }, ENDPOINT_FLAGS);
  t.teardown(() => kv.close());
  for (const [key, value] of [
    ["configmaps/dev/a", "overwritten"],
    ["configmaps/dev/a", object("ConfigMap")],
    ["configmaps/dev/deleted", "deleted"],
    ["services/specs/dev/a", "k8s\0\xff"],
    ["secrets/dev/a", encrypted("new")],
    ["secrets/dev/b", encrypted("lost")],
    ["example.com/cats/a", object("Cat", "example.com/v1")],
    ["example.com/cats/b", '{"kind":"Cat","apiVersion":"example.com/v1","metadata":{'],
    ["apiextensions.k8s.io/customresourcedefinitions/cats.example.com", crd],
    ["podsecuritypolicy/a", "old"],
    ["masterleases/10.0.0.1", "internal"],
  ] as const) {
    await kv.put({ key: Buffer.from(`/k/${key}`), value: Buffer.from(value) });
  }
  const { header } = await kv.deleteRange({ key: Buffer.from("/k/configmaps/dev/deleted") });
  const providers = [{ aescbc: { keys: [{ name: "new", secret: secret.toString("base64") }] } }];
  await write("enc.json", {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers }],
  });
  const container = {
    name: "kube-apiserver",
    args: ["--etcd-prefix=/k", "--encryption-provider-config=/mounted/enc.json"],
    volumeMounts: [{ name: "enc", mountPath: "/mounted" }],
  };
  const volumes = [{ name: "enc", hostPath: { path: folder } }];
  const manifest = await write("pod.json", { kind: "Pod", spec: { containers: [container], volumes } });

  const live = await checkCluster(await readCommandLines(manifest), { endpoints: [url] });
  t.like(live, {
    safe: false,
    objects: { readable: 4, unserved: [{ prefix: "/k/podsecuritypolicy/", keys: 1 }] },
  });
  const { unreadable } = live.objects!;
  t.deepEqual(
    unreadable.map(({ key }) => key),
    ["/k/example.com/cats/b", "/k/secrets/dev/b", "/k/services/specs/dev/a"],
  );
  t.regex(unreadable[1]!.reason, /no matching key/);
  t.is((await kv.range({ key: Buffer.from("/") })).header.revision, header.revision);
  await t.throwsAsync(checkCluster([], { endpoints: [url] }), {
    message: /no Kubernetes objects below \/registry/,
  });

  const snapshot = join(folder, "snapshot.db");
  t.like(await runCommand(["snapshot", "save", snapshot, "--endpoints", url]), { code: 0 });
  const result = await runCommand([
    "check",
    "--snapshot",
    snapshot,
    "-o",
    "json",
    manifest,
    "--",
    "etcd",
    "--x",
  ]);
  t.is(result.code, 1);
  t.like(JSON.parse(result.stdout), {
    objects: live.objects,
    programs: [{ flags: [] }, { flags: [{ flag: "--x" }] }],
  });
});

test("the table of unreadable objects may have more rows than a call has arguments", (t) => {
  const rows = Array.from({ length: 150_000 }, () => ["key", "why"]);
  t.is(renderTable(rows).length, rows.length * "key  why\n".length);
});
