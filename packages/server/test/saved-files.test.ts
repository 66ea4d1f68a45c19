import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { readPem } from "@quorate/cluster-pki/read-pem";
import { parseYamlText } from "@quorate/host/read-yaml-file";
import test, { type ExecutionContext } from "ava";
import { readUserFile } from "../src/configuration/read-user-file.ts";
import { completeJoin } from "../src/flags/complete-join.ts";

async function saved(t: ExecutionContext, content: string | Buffer): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-saved-"));
  t.teardown(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "file"), content);
  return join(folder, "file");
}

test("a configuration may have merge keys, yes and no, and empty documents around it", async (t) => {
  const text = "---\r\na: &a { enabled: no }\r\nb: { <<: *a, day: 2026-01-01 }\r\n---\r\n";
  t.deepEqual(await parseYamlText("--f", "f", text), {
    a: { enabled: false },
    b: { enabled: false, day: "2026-01-01" },
  });
  await t.throwsAsync(parseYamlText("--f", "f", "a: 1\n---\nb: 2"), { message: /several documents/ });
});

test("a file of users means the same however it was typed or exported", async (t) => {
  for (const text of [
    'abc, jane, 1, "a, b"\n  \n',
    "abc;jane;1;a,b\r\n",
    "abc\tjane\t1\ta,b",
    'Tokens,,,\nabc,jane,1,"a,b"',
  ]) {
    const users = await readUserFile({ flag: "--f", file: await saved(t, text), secret: "token", warn() {} });
    t.deepEqual(users, [{ secret: "abc", name: "jane", uid: "1", groups: ["a", "b"] }], text);
  }
});

test("PEM that PowerShell has written is read", async (t) => {
  const file = await saved(t, Buffer.from("\ufeff-----BEGIN X-----\r\n", "utf16le"));
  t.is(await readPem(file, "--f"), "-----BEGIN X-----\n");
});

test("a member that has joined hands the peer URLs of its flags to the replica", async (t) => {
  const dataDir = dirname(await saved(t, ""));
  const urls = ["https://b:1"];
  const joined = { name: "b", listenPeerUrls: urls, initialAdvertisePeerUrls: urls };
  const initialCluster = "a=https://a:1,b=https://b:1";
  await writeFile(join(dataDir, "join.json"), JSON.stringify({ flags: { ...joined, initialCluster } }));
  const flags = { name: "default", dataDir, listenPeerUrls: [], initialAdvertisePeerUrls: ["https://b:2"] };
  t.like(await completeJoin(flags, []), { ...joined, initialCluster });
  t.like(await completeJoin(flags, ["--initial-advertise-peer-urls"]), {
    initialCluster: "a=https://a:1,b=https://b:2",
  });
});
