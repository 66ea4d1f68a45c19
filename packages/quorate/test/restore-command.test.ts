import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import test, { type ExecutionContext } from "ava";
import { temporaryFolder } from "./member-fixture.ts";
import { runCommand } from "./support/run-command.ts";

const BILLION = 1_000_000_000;
/** That of the fixture. */
const REVISION = 4;

async function snapshot(t: ExecutionContext) {
  const folder = await temporaryFolder(t);
  const file = join(folder, "backup.db");
  const packed = await readFile(new URL("fixtures/etcd-3.7.4-snapshot.db.gz", import.meta.url));
  await writeFile(file, gunzipSync(packed));
  const restore = async (dataDir: string, ...flags: string[]) => {
    const result = await runCommand([
      "snapshot",
      "restore",
      file,
      "--data-dir",
      join(folder, dataDir),
      ...flags,
    ]);
    t.is(result.code, 0, result.stderr);
    return { ...result, revision: Number(/from revision (\d+)/.exec(result.stdout)![1]) };
  };
  return { folder, restore };
}

test("a restore passes the revision of the local cluster that it replaces", async (t) => {
  const { folder, restore } = await snapshot(t);
  const member = join(folder, "cluster", "m1");
  t.like(await restore("cluster", "--members", "1"), { revision: REVISION + BILLION, stderr: "" });
  t.like(await restore("cluster"), { revision: REVISION + 2 * BILLION, stderr: "" });
  // As after an interruption between moving the old directory and installing the new one.
  await rename(member, `${member}.before-restore-2`);
  t.is((await restore("cluster")).revision, REVISION + 3 * BILLION);

  const low = await restore("cluster", "--bump-revision", "5");
  t.is(low.revision, REVISION + 5);
  t.regex(low.stderr, /warning: revisions go back from 3000000004/);
  await writeFile(join(member, "member.json"), "damaged");
  t.regex((await restore("cluster")).stderr, /warning: the revision of \S+m1 can't be read/);
  await rm(join(member, "state"), { recursive: true });
  t.regex((await restore("cluster")).stderr, /m1 can't be read.*holds no state/);
});

test("members that were restored with different bumps belong to different clusters", async (t) => {
  const { restore } = await snapshot(t);
  const clusterOf = async (name: string, ...flags: string[]) => {
    const members = ["a", "b", "c"].map((one, at) => `${one}=http://127.0.0.1:${at + 1}`).join(",");
    const { stdout } = await restore(name, "--name", name, "--initial-cluster", members, ...flags);
    return /new cluster (\w+)/.exec(stdout)![1];
  };
  const byDefault = await clusterOf("a");
  t.is(await clusterOf("b", "--bump-revision", String(BILLION)), byDefault);
  t.not(await clusterOf("c", "--bump-revision", String(2 * BILLION)), byDefault);
});
