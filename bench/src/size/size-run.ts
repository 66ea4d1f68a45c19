/** Fills a store, then does all to it that takes longer the more it holds, while a client goes on asking. */
import { createHash, randomBytes, randomInt } from "node:crypto";
import { EtcdAdminClient, openEtcdKv } from "@quorate/etcd-api";
import type { Kv, RequestOp } from "@quorate/mvcc";
import { pause } from "../pause.ts";
import { inParallel } from "../workload.ts";
import { PATIENCE_MS, type SizedMember } from "./sized-member.ts";

/** How much is stored. */
export interface StoreSize {
  readonly keys: number;
  readonly valueBytes: number;
}

/** What one phase took. */
export interface Phase {
  readonly name: string;
  readonly seconds: number;
  /** Of all members. */
  readonly cpuSeconds: number;
  /** The most that one member held. */
  readonly memoryBytes: number;
  /** The client's requests meanwhile, and the longest of them. */
  readonly requests: number;
  readonly longestMs: number;
}

const PUTS_MAX = 128;
const TXN_BYTES = 128 * 1024;
const WRITERS = 4;
const REWRITTEN_SHARE = 0.05;
const BETWEEN_REQUESTS_MS = 50;
const NOISE_BYTES = 4 << 20;
const DIGEST_BYTES = 32;
const PODS = { key: Buffer.from("/registry/pods/"), rangeEnd: Buffer.from("/registry/pods0") };

/** Distinct keys of 40 bytes in a thousand namespaces, in no order. */
function keyOf(number: number): Buffer {
  const mixed = Math.imul(number, 0x9e3779b1) >>> 0;
  const namespace = String(mixed % 1000).padStart(3, "0");
  return Buffer.from(`/registry/pods/namespace-${namespace}/pod${mixed.toString(16).padStart(8, "0")}`);
}

function clientOf({ clientUrl }: SizedMember): Kv {
  return openEtcdKv({ endpoints: [clientUrl], requestTimeoutMs: PATIENCE_MS });
}

/** One run. The caller stops the members. */
export class SizeRun {
  readonly #size: StoreSize;
  readonly #members: readonly [SizedMember, SizedMember];
  /** Values are cut from it, so they do not compress. */
  readonly #noise: Buffer;
  #kv: Kv;

  constructor(size: StoreSize, members: readonly [SizedMember, SizedMember]) {
    this.#size = size;
    this.#members = members;
    this.#noise = randomBytes(NOISE_BYTES + size.valueBytes);
    this.#kv = clientOf(members[0]);
  }

  /** Each phase as it ends. Rejects where a request fails, or keys are missing. */
  async *phases(): AsyncGenerator<Phase> {
    const [first, second] = this.#members;
    const { keys } = this.#size;
    const admin = new EtcdAdminClient({ endpoints: [first.clientUrl] });
    try {
      await this.#start(first, 0);
      yield await this.#phase("fill", () => this.#write(keys, (at) => at));
      await this.#kv.close();
      await first.stop();
      yield await this.#phase("start", () => this.#start(first, keys), false);
      this.#kv = clientOf(first);
      yield await this.#phase("backup", () => readBackup(admin));
      await this.#write(Math.ceil(keys * REWRITTEN_SHARE), () => randomInt(keys));
      const revision = await this.#revision();
      yield await this.#phase("compaction", () => this.#kv.compact({ revision, physical: true }));
      await admin.memberAdd([second.peerUrl], true);
      yield await this.#phase("new follower", () => this.#start(second, keys, first));
    } finally {
      admin.close();
      await this.#kv.close();
    }
  }

  async #revision(): Promise<number> {
    return (await this.#kv.range({ key: PODS.key })).header.revision;
  }

  /** Until the member answers; one that joins, at the newest revision. */
  async #start(member: SizedMember, keys: number, joined?: SizedMember): Promise<void> {
    let found = 0;
    await member.start(async () => {
      const revision = joined ? await this.#revision() : 0;
      const kv = clientOf(member);
      const request = { ...PODS, countOnly: true, serializable: joined !== undefined };
      const { count, header } = await kv.range(request, { timeoutMs: 500 }).finally(() => kv.close());
      found = count;
      return header.revision >= revision;
    }, joined);
    if (found !== keys) throw new Error(`member ${member.name} has ${found} keys instead of ${keys}`);
  }

  #value(): Buffer {
    const start = randomInt(NOISE_BYTES);
    return this.#noise.subarray(start, start + this.#size.valueBytes);
  }

  #write(count: number, numberAt: (at: number) => number): Promise<void> {
    const puts = Math.min(PUTS_MAX, Math.ceil(TXN_BYTES / this.#size.valueBytes));
    return inParallel(Math.ceil(count / puts), WRITERS, async (txn) => {
      const length = Math.min(puts, count - txn * puts);
      const numbers = new Set(Array.from({ length }, (_, at) => numberAt(txn * puts + at)));
      const success = [...numbers].map(
        (number): RequestOp => ({ op: "put", request: { key: keyOf(number), value: this.#value() } }),
      );
      await this.#kv.txn({ compare: [], success, failure: [] });
    });
  }

  /** A put, a get, and a page of a list with the count of all keys behind it, in turn. */
  #ask(turn: number): Promise<unknown> {
    const key = keyOf(randomInt(this.#size.keys));
    if (turn % 3 === 0) return this.#kv.put({ key: Buffer.from("/probe"), value: this.#value() });
    return this.#kv.range(turn % 3 === 1 ? { key } : { key, rangeEnd: PODS.rangeEnd, limit: 10 });
  }

  async #phase(name: string, work: () => Promise<unknown>, isServing = true): Promise<Phase> {
    const cpuMs = (): number => this.#members[0].cpuMs + this.#members[1].cpuMs;
    const before = { at: performance.now(), cpuMs: cpuMs() };
    const seen = { memoryBytes: 0, requests: 0, longestMs: 0 };
    let isOver = false;
    const watch = async (): Promise<void> => {
      for (; !isOver; await pause(BETWEEN_REQUESTS_MS)) {
        seen.memoryBytes = Math.max(seen.memoryBytes, ...this.#members.map((one) => one.memoryBytes));
        if (!isServing) continue;
        const askedAt = performance.now();
        await this.#ask(seen.requests++);
        seen.longestMs = Math.max(seen.longestMs, performance.now() - askedAt);
      }
    };
    await Promise.all([work().finally(() => (isOver = true)), watch()]);
    const seconds = (performance.now() - before.at) / 1000;
    return { name, seconds, cpuSeconds: (cpuMs() - before.cpuMs) / 1000, ...seen };
  }
}

/** Reads it to its end and checks its digest; it is not kept. */
async function readBackup(admin: EtcdAdminClient): Promise<void> {
  const hash = createHash("sha256");
  let tail = Buffer.alloc(0);
  for await (const blob of admin.snapshot()) {
    const bytes = Buffer.concat([tail, blob]);
    hash.update(bytes.subarray(0, -DIGEST_BYTES));
    tail = bytes.subarray(-DIGEST_BYTES);
  }
  if (!hash.digest().equals(tail)) throw new Error("the backup does not match its digest");
}
