import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CRC32C_START, crc32c, crc32cOf } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import { readEtcdLog } from "../src/etcd-log.ts";

const FILE_BYTES = 64 * 1024;

function varint(value: number): Buffer {
  return value < 128
    ? Buffer.of(value)
    : Buffer.concat([Buffer.of((value % 128) | 128), varint(Math.floor(value / 128))]);
}

/** A protobuf message of numbers and bytes, by their fields. */
function message(fields: Readonly<Record<number, number | Uint8Array>>): Buffer {
  const parts = Object.entries(fields).map(([field, value]) => {
    const tag = Number(field) << 3;
    if (typeof value === "number") return Buffer.concat([varint(tag), varint(value)]);
    return Buffer.concat([varint(tag | 2), varint(value.length), value]);
  });
  return Buffer.concat(parts);
}

/** Writes a log as etcd does: each record with the checksum of all before it, each file begun by that. */
class LogFiles {
  readonly files: Buffer[] = [];
  #frames: Buffer[] = [];
  #crc = 0;

  begin(): this {
    this.#frame(4, Buffer.alloc(0));
    return this.record(1, message({ 1: 21, 2: 42 }));
  }

  /** Ends the file; the rest of it is zeroes. */
  end(): this {
    const bytes = Buffer.concat(this.#frames);
    this.#frames = [];
    this.files.push(Buffer.concat([bytes, Buffer.alloc(FILE_BYTES - bytes.length)]));
    return this;
  }

  entry(index: number, term: number, data: Buffer): this {
    return this.record(2, message({ 1: 0, 2: term, 3: index, 4: data }));
  }

  record(type: number, data: Uint8Array): this {
    this.#crc = crc32cOf(crc32c(this.#crc === 0 ? CRC32C_START : ~this.#crc, data));
    this.#frame(type, data);
    return this;
  }

  #frame(type: number, data: Uint8Array): void {
    const record = message({ 1: type, 2: this.#crc, 3: data });
    const padding = (8 - (record.length % 8)) % 8;
    const head = Buffer.alloc(8);
    head.writeBigUInt64LE(BigInt(record.length) | (padding > 0 ? BigInt(0x80 | padding) << 56n : 0n));
    this.#frames.push(head, record, Buffer.alloc(padding));
  }
}

async function read(t: ExecutionContext, files: readonly Buffer[], after = 0) {
  const folder = await mkdtemp(join(tmpdir(), "etcd-log-"));
  t.teardown(() => rm(folder, { recursive: true }));
  for (const [i, file] of files.entries()) {
    const number = String(i).padStart(16, "0");
    await writeFile(join(folder, `${number}-${number}.wal`), file);
  }
  return readEtcdLog(folder, after);
}

const zeros = Buffer.alloc(5000);

test("values of zeroes are whole, at any place of any file", async (t) => {
  const log = new LogFiles().begin().entry(1, 1, zeros).entry(2, 1, Buffer.from("a")).end();
  log
    .begin()
    .entry(3, 2, zeros)
    .entry(4, 2, Buffer.concat([Buffer.from("b"), zeros]))
    .end();
  const { memberId, clusterId, lastIndex, entries, termBefore } = await read(t, log.files, 1);
  t.deepEqual([memberId, clusterId, lastIndex, termBefore], [21n, 42n, 4, 1]);
  t.deepEqual(
    entries.map(({ index, term, data }) => [index, term, data.length]),
    [
      [2, 1, 1],
      [3, 2, 5000],
      [4, 2, 5001],
    ],
  );
});

test("an entry that was written again replaces all from its place on", async (t) => {
  const log = new LogFiles().begin();
  for (const index of [1, 2, 3, 4]) log.entry(index, 1, Buffer.from("old"));
  const { files } = log.entry(3, 2, Buffer.from("new")).end();
  const { entries, lastIndex } = await read(t, files);
  t.is(lastIndex, 3);
  t.deepEqual(
    entries.map(({ index, data }) => `${index}${data}`),
    ["1old", "2old", "3new"],
  );
});

test("a last record that lacks a sector ends the log; one that is changed is damage", async (t) => {
  const value = Buffer.alloc(5000, 7);
  const [file] = new LogFiles().begin().entry(1, 1, value).entry(2, 1, value).end().files as [Buffer];
  const torn = Buffer.from(file).fill(0, 8192, 8704);
  t.is((await read(t, [torn])).lastIndex, 1);
  t.is((await read(t, [file.subarray(0, 9000)])).lastIndex, 1);
  const changed = Buffer.from(file);
  changed[8200]! ^= 1;
  const damage = { code: "ETCD_LOG_DAMAGED", message: /\.wal is damaged/ };
  await t.throwsAsync(read(t, [changed]), damage);
  await t.throwsAsync(read(t, [torn, new LogFiles().begin().end().files[0]!]), damage);
});

test("entries that a snapshot of the leader has replaced are not kept", async (t) => {
  const deposed = () => new LogFiles().begin().entry(1, 1, zeros).entry(2, 1, zeros).entry(3, 1, zeros);
  const indexesAfter = async (log: LogFiles, after: number) => {
    const { entries, lastIndex } = await read(t, log.end().files, after);
    return [entries.map(({ index }) => index), lastIndex];
  };
  const snapshot = (index: number, term: number) => deposed().record(5, message({ 1: index, 2: term }));
  t.deepEqual(await indexesAfter(snapshot(9, 2), 1), [[], 9]);
  t.deepEqual(await indexesAfter(snapshot(9, 2).entry(10, 2, zeros), 1), [[10], 10]);
  t.deepEqual(await indexesAfter(snapshot(2, 2), 2), [[], 2]);
  t.deepEqual(await indexesAfter(snapshot(2, 1), 1), [[2, 3], 3], "its own snapshot replaces nothing");
});
