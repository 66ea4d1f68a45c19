/**
 * A folder as a `Bucket`. The folder itself is created at most once: if it disappears later, as an unmounted
 * volume does, that is an outage and no reason to fill the disk below it.
 */
import { randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, open, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import { makeFolder, syncFolder } from "@quorate/host/write-file-atomically";
import type { Bucket, BucketObject, Chunks } from "./bucket.ts";

/** The folder, beside the objects of each top folder, in which they are written. */
const UNFINISHED = "unfinished";
const WRITE_BYTES = 2 ** 20;

function isAbsent(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "ENOENT";
}

/** Joins small chunks, since each write costs a turn of the thread pool. */
async function* joined(chunks: Chunks): AsyncGenerator<Uint8Array> {
  let held: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    held.push(chunk);
    bytes += chunk.length;
    if (bytes < WRITE_BYTES) continue;
    yield Buffer.concat(held);
    [held, bytes] = [[], 0];
  }
  yield Buffer.concat(held);
}

/** Files are readable by their owner only. */
export class FolderBucket implements Bucket {
  readonly url: string;
  #mayCreate: boolean;

  constructor(folder: string, mayCreate: boolean) {
    this.url = folder;
    this.#mayCreate = mayCreate;
  }

  async put(name: string, chunks: Chunks): Promise<void> {
    const path = join(this.url, name);
    const unfinished = `${name.split("/")[0]}/${UNFINISHED}`;
    const part = join(this.url, unfinished, randomBytes(8).toString("hex"));
    try {
      const file = await this.#inFolder(unfinished, () => open(part, "wx", 0o600));
      try {
        await writeFile(file, joined(chunks));
        await file.sync();
      } finally {
        await file.close();
      }
      await this.#inFolder(dirname(name), () => rename(part, path));
      await syncFolder(dirname(path));
      this.#mayCreate = false;
    } catch (error) {
      await rm(part, { force: true }).catch(() => {});
      throw this.#failure(error);
    }
  }

  async *get(name: string): AsyncGenerator<Uint8Array> {
    try {
      await this.#checkRoot();
      yield* createReadStream(join(this.url, name), { highWaterMark: 2 ** 20 });
    } catch (error) {
      await this.#requireAbsent(error);
      throw new CodedError("BACKUP_MISSING", `${this.url}/${name} is missing`);
    }
  }

  async *list(folder: string, after = ""): AsyncGenerator<BucketObject> {
    const names = (await this.#names(folder)).map((name) => `${folder}/${name}`);
    for (const name of names.filter((one) => one > after).sort()) {
      const found = await this.#stat(name);
      if (found?.isFile()) yield { name, bytes: found.size };
    }
  }

  async folders(): Promise<readonly string[]> {
    const found: string[] = [];
    for (const name of await this.#names("")) if ((await this.#stat(name))?.isDirectory()) found.push(name);
    return found.sort();
  }

  async remove(name: string): Promise<void> {
    await rm(join(this.url, name), { force: true }).catch((error: unknown) => {
      throw this.#failure(error);
    });
  }

  async removeUnfinished(folder: string, time: number): Promise<void> {
    for await (const { name } of this.list(`${folder}/${UNFINISHED}`)) {
      if (((await this.#stat(name))?.mtimeMs ?? time) < time) await this.remove(name);
    }
  }

  close(): void {}

  async #checkRoot(): Promise<void> {
    if (this.#mayCreate) await makeFolder(this.url);
    else {
      await stat(this.url).catch((error: unknown) => {
        if (!isAbsent(error)) throw this.#failure(error);
        const message = `the backup folder ${this.url} does not exist: check the path, or mount its volume`;
        throw new CodedError("BACKUP_UNAVAILABLE", message);
      });
    }
    this.#mayCreate = false;
  }

  /**
   * Throws unless `error` means that the bucket is there and lacks the file. Safety: the folder may have
   * disappeared since it was checked, and a writer that finds no snapshot or head gives up its backlog.
   */
  async #requireAbsent(error: unknown): Promise<void> {
    if (!isAbsent(error)) throw this.#failure(error);
    await this.#checkRoot();
  }

  /** Runs `use`, and again after creating the folder if it is absent. */
  async #inFolder<Result>(folder: string, use: () => Promise<Result>): Promise<Result> {
    try {
      return await use();
    } catch (error) {
      if (!isAbsent(error)) throw error;
      await this.#makeBelowRoot(folder);
      return use();
    }
  }

  /** Level by level, since a recursive `mkdir` would recreate a root that has just disappeared. */
  async #makeBelowRoot(folder: string): Promise<void> {
    if (folder === ".") return this.#checkRoot();
    if (await this.#stat(folder)) return;
    await this.#makeBelowRoot(dirname(folder));
    await mkdir(join(this.url, folder), 0o700).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "EEXIST") throw error;
    });
    await syncFolder(join(this.url, dirname(folder)));
  }

  async #names(folder: string): Promise<string[]> {
    try {
      await this.#checkRoot();
      return await readdir(join(this.url, folder));
    } catch (error) {
      await this.#requireAbsent(error);
      return [];
    }
  }

  #stat(name: string) {
    return stat(join(this.url, name)).catch(async (error: unknown) => {
      await this.#requireAbsent(error);
      return undefined;
    });
  }

  #failure(error: unknown): Error {
    if (error instanceof CodedError) return error;
    return new CodedError("BACKUP_UNAVAILABLE", `${this.url}: ${messageOf(error)}`, { cause: error });
  }
}
