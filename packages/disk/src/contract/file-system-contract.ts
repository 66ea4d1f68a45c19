/** The contract suite of FileSystem, run on the real and on the in-memory implementation. */
import { b, type ContractTest, codeOf, text } from "@quorate/base/contract-test";
import { type FileSystem, writeFileAtomically } from "../file-system.ts";

/** How the suite gets a file system. */
export interface FileSystemContractOptions {
  readonly test: ContractTest;
  /** One with a folder that is there, empty and the test's own. */
  readonly factory: () => Promise<{ readonly fs: FileSystem; readonly folder: string }>;
}

async function write(fs: FileSystem, path: string, content: string): Promise<void> {
  const file = await fs.open(path, { create: true });
  await file.write(0, b(content));
  await file.close();
}

const contentOf = async (fs: FileSystem, path: string): Promise<string | undefined> => {
  const bytes = await fs.readFile(path);
  return bytes && text(bytes);
};

/** Declares the suite's tests. */
export function fileSystemContract({ test, factory }: FileSystemContractOptions): void {
  test("a file is written and read at any position, grows, and is cut", async (t) => {
    const { fs, folder } = await factory();
    const path = `${folder}/a`;
    const file = await fs.open(path, { create: true });
    await file.write(0, b("hello world"));
    await file.write(6, b("there, friend"));
    await file.datasync();
    t.deepEqual([file.path, await file.size()], [path, 19]);
    t.is(text(await file.read(6, 5)), "there");
    t.is(text(await file.read(13, 100)), "friend");
    t.is(text(fs.readSync(path, 13, 100)), "friend");
    await file.truncate(5);
    t.deepEqual([await file.size(), (await file.read(5, 1)).length], [5, 0]);
    await file.truncate(8);
    t.deepEqual([...(await file.read(4, 4))], [0x6f, 0, 0, 0]);
    await file.close();
    t.is((await fs.readFile(path))?.length, 8);
  });

  test("what is absent is reported as undefined, an empty list or ENOENT", async (t) => {
    const { fs, folder } = await factory();
    t.is(await fs.readFile(`${folder}/none`), undefined);
    t.deepEqual(await fs.list(`${folder}/none`), []);
    t.is(await codeOf(t, fs.open(`${folder}/none`)), "ENOENT");
    await fs.remove(`${folder}/none`);
    t.deepEqual(await fs.list(folder), []);
  });

  test("names are listed in order, replaced by renaming, and removed with all that is in them", async (t) => {
    const { fs, folder } = await factory();
    await fs.makeFolder(`${folder}/sub/deep`);
    for (const name of ["b", "a", "sub/x", "sub/deep/y"]) await write(fs, `${folder}/${name}`, name);
    await fs.syncFolder(folder);
    t.deepEqual(await fs.list(folder), ["a", "b", "sub"]);
    await fs.rename(`${folder}/b`, `${folder}/a`);
    t.deepEqual([await contentOf(fs, `${folder}/a`), await contentOf(fs, `${folder}/b`)], ["b", undefined]);
    await fs.remove(`${folder}/sub`);
    t.deepEqual(await fs.list(folder), ["a"]);
    t.is(await contentOf(fs, `${folder}/sub/deep/y`), undefined);
  });

  test("a file is replaced as a whole, and leaves nothing beside it", async (t) => {
    const { fs, folder } = await factory();
    for (const content of ["long content", "short"]) {
      await writeFileAtomically(fs, folder, "state", b(content));
      t.is(await contentOf(fs, `${folder}/state`), content);
    }
    t.deepEqual(await fs.list(folder), ["state"]);
  });
}
