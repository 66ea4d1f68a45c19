import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { readConfigFile } from "../src/store/config-file.ts";

test("a list may close at the margin, however the file was saved", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-config-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, "store.yml");
  const text = "log-outputs: [\n  stderr,\n  stdout\n]\nname: one\n";
  const ofWindows = `\uFEFF${text.replaceAll("\n", "\r\n")}`;
  for (const content of [text, ofWindows, Buffer.from(ofWindows, "utf16le")]) {
    await writeFile(file, content);
    t.deepEqual(Object.fromEntries(await readConfigFile(file)), {
      "log-outputs": "stderr,stdout",
      name: "one",
    });
  }
});

test("booleans, numbers, merge keys and the case of keys are read as etcd reads them", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-config-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, "store.yml");
  const lines = [
    "base: &base {client-transport-security: {Client-Cert-Auth: yes, ca: x}}",
    "<<: *base",
    "Name: n",
    "strict-reconfig-check: off",
    "snapshot-count: 10_000",
  ];
  await writeFile(file, lines.join("\n"));
  const unknown: string[] = [];
  t.deepEqual(Object.fromEntries(await readConfigFile(file, (key) => unknown.push(key))), {
    "client-cert-auth": "true",
    name: "n",
    "strict-reconfig-check": "false",
    "snapshot-count": "10000",
  });
  t.deepEqual(unknown, ["base", "client-transport-security.ca"]);
});
