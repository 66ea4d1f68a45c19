/**
 * Reads a range of an open LevelDB in a worker thread, which verifies each value and sends only its head.
 * Reading and verifying are two thirds of the start of a large store; meanwhile this thread builds the index.
 */
import { on } from "node:events";
import { Worker } from "node:worker_threads";
import type { StoreEntry, StoreRange } from "@quorate/mvcc";

/** What the worker reads. The database in `folder` must be open with `multithreading`. */
export interface LevelScan {
  readonly folder: string;
  readonly range: StoreRange;
  readonly headBytes: number;
}

/** An entry in a message: the lengths of key, head and value as u32, then key and head. */
const LENGTHS_BYTES = 12;
const MESSAGE_BYTES = 128 << 10;

/** Packs entries into messages, each with an ArrayBuffer of its own. */
export class HeadWriter {
  readonly #headBytes: number;
  readonly #messages: Buffer<ArrayBuffer>[] = [];
  #message = Buffer.alloc(0);
  #filled = 0;

  constructor(headBytes: number) {
    this.#headBytes = headBytes;
  }

  add(key: Buffer, value: Buffer): void {
    const head = Math.min(this.#headBytes, value.length);
    const bytes = LENGTHS_BYTES + key.length + head;
    if (this.#filled + bytes > this.#message.length) {
      this.finish();
      this.#message = Buffer.allocUnsafeSlow(Math.max(bytes, MESSAGE_BYTES));
    }
    const [message, at] = [this.#message, this.#filled];
    message.writeUInt32LE(key.length, at);
    message.writeUInt32LE(head, at + 4);
    message.writeUInt32LE(value.length, at + 8);
    message.set(key, at + LENGTHS_BYTES);
    value.copy(message, at + LENGTHS_BYTES + key.length, 0, head);
    this.#filled += bytes;
  }

  /** Ends the current message; returns all. */
  finish(): readonly Buffer<ArrayBuffer>[] {
    if (this.#filled > 0) this.#messages.push(this.#message.subarray(0, this.#filled));
    this.#filled = 0;
    return this.#messages;
  }
}

function unpack(bytes: Buffer): StoreEntry[] {
  const entries: StoreEntry[] = [];
  for (let at = 0; at < bytes.length; ) {
    const key = at + LENGTHS_BYTES;
    const head = key + bytes.readUInt32LE(at);
    const end = head + bytes.readUInt32LE(at + 4);
    const entry: [Buffer, Buffer] & { valueBytes?: number } = [
      bytes.subarray(key, head),
      bytes.subarray(head, end),
    ];
    entry.valueBytes = bytes.readUInt32LE(at + 8);
    entries.push(entry);
    at = end;
  }
  return entries;
}

/**
 * Pages, none of them empty. They end early at damage, or where the thread fails: the caller reads the rest
 * itself, and meets what there is to report. Ends once the worker has closed its iterator.
 */
export async function* scanInThread(scan: LevelScan): AsyncGenerator<readonly StoreEntry[]> {
  let worker: Worker;
  try {
    worker = new Worker(new URL("./level-scan-worker.ts", import.meta.url), {
      name: "level-scan",
      workerData: scan,
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: 12 },
    });
  } catch {
    return;
  }
  const exited = new Promise((resolve) => worker.on("error", () => {}).once("exit", resolve));
  const messages = on(worker, "message", { close: ["exit"] });
  try {
    for (;;) {
      const { done, value } = await messages.next().catch(() => ({ done: true, value: [] }));
      if (done) return;
      const { buffer, length } = value[0] as Uint8Array;
      yield unpack(Buffer.from(buffer, 0, length));
      worker.postMessage("more");
    }
  } finally {
    worker.postMessage("stop");
    await exited;
  }
}
