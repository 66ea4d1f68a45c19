import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { manifestDirectory } from "../src/member/manifest-directory.ts";

test("manifests are read in order, as people save them, and changes are noticed", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-manifests-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = (name: string) => join(folder, name);
  const source = manifestDirectory(folder);
  t.deepEqual((await source.read()).content, []);

  await writeFile(file("b.yaml"), "\ufeffname: b1\r\n---\r\n# nothing\r\n---\r\nname: b2\r\n");
  await writeFile(file("a.JSON"), '{"name":"a"}');
  await writeFile(file("notes.txt"), "a: [");
  await writeFile(file("empty.yml"), "");
  await mkdir(file("more.yaml"));
  const { content, hash } = await source.read();
  t.deepEqual(content, [
    { file: file("a.JSON"), content: { name: "a" } },
    { file: file("b.yaml"), content: { name: "b1" } },
    { file: file("b.yaml"), content: { name: "b2" } },
  ]);

  const before = await source.stamp();
  t.is(await source.stamp(), before);
  await symlink(file("notes.txt"), file("c.yaml"));
  t.not(await source.stamp(), before);
  await t.throwsAsync(source.read(), { code: "BadManifest", message: /c\.yaml: / });
  await rm(file("c.yaml"));
  t.is((await source.read()).hash, hash);
  await t.throwsAsync(manifestDirectory(file("none")).read(), {
    code: "BadManifest",
    message: /none: ENOENT/,
  });
});
