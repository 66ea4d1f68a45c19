/** One `quorate store` with the stall probe in it, so many keys, and a second client that measures it. */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/base/free-ports";
import { messageCodec } from "@quorate/etcd-api";
import { pause } from "../../pause.ts";
import { type ServerChild, startChild, untilReady } from "../../targets/child.ts";
import { QUORATE_STORE } from "../../targets/quorate-target.ts";
import type { Sample } from "../growth-case.ts";
import { StoreClient } from "./store-client.ts";

const PROBE = new URL("../api/stall-probe.ts", import.meta.url);
const START_LIMIT_MS = 120_000;
const BETWEEN_REQUESTS_MS = 10;
const PUTS_A_TXN = 1000;
const VALUE_BYTES = 100;
const OTHER_KEY = Buffer.from("other");

/** The range of all keys that `fill` writes. */
export const KEYS = { key: Buffer.from("/keys/"), range_end: Buffer.from("/keys0") };
/** The lease that has them all. */
export const LEASE = 1n;

/** Running until `stop`. */
export class ProbedStore {
  readonly client: StoreClient;
  /** The revision at which the last fill had written half of the keys. */
  halfFilledAt = 0;
  readonly #keys: number;
  readonly #other: StoreClient;
  readonly #child: ServerChild;
  readonly #folder: string;
  #probe: Socket | undefined;
  #lastLease = LEASE;

  private constructor(keys: number, url: string, child: ServerChild, folder: string) {
    this.#keys = keys;
    this.client = new StoreClient(url);
    this.#other = new StoreClient(url);
    this.#child = child;
    this.#folder = folder;
  }

  static async start(keys: number): Promise<ProbedStore> {
    const folder = await mkdtemp(join(tmpdir(), "quorate-growth-"));
    const [url, peerUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
    const flags = [
      ...["--data-dir", join(folder, "data"), "--max-txn-ops", `${PUTS_A_TXN}`],
      ...["--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peerUrl],
    ];
    const { program, args } = QUORATE_STORE;
    const environment = { ...process.env, GROWTH_PROBE: join(folder, "probe") };
    const child = startChild(
      program,
      [`--import=${PROBE.href}`, ...args, ...flags],
      join(folder, "log"),
      environment,
    );
    const store = new ProbedStore(keys, url, child, folder);
    try {
      await untilReady(child, "the store", START_LIMIT_MS, () => store.revision().then(Boolean));
      return store;
    } catch (error) {
      await store.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.client.close();
    this.#other.close();
    this.#probe?.destroy();
    await this.#child.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }

  async revision(): Promise<number> {
    return (await this.#range({ key: OTHER_KEY })).header!.revision;
  }

  /** Writes the keys, in no order, unless they are there. */
  async fill(): Promise<void> {
    if ((await this.#range({ ...KEYS, count_only: true })).count > 0) return;
    await this.client.send("LeaseRevoke", { ID: LEASE }).catch(() => {});
    await this.client.send("LeaseGrant", { ID: LEASE, TTL: 86_400 });
    await this.compact(await this.#write());
    for (let first = 0; first < this.#keys; first += PUTS_A_TXN) {
      const success = Array.from({ length: Math.min(PUTS_A_TXN, this.#keys - first) }, (_, at) => {
        const name = (Math.imul(first + at, 0x9e3779b1) >>> 0).toString(16).padStart(8, "0");
        const value = Buffer.alloc(VALUE_BYTES, [...name].reverse().join(""));
        return { request_put: { key: Buffer.from(`/keys/${name}`), value, lease: LEASE } };
      });
      await this.client.send("Txn", { success });
      if (first <= this.#keys / 2) this.halfFilledAt = await this.revision();
    }
  }

  /** Resolves when the history is dropped, which is after large deletes have reached the disk. */
  compact(revision: number): Promise<void> {
    return this.client.send("Compact", { revision, physical: true });
  }

  /**
   * Runs `request` while a second client puts, reads linearizably and renews a lease of 2 s.
   * Rejects where that lease is lost.
   */
  async measure(request: () => Promise<void>): Promise<Sample> {
    const ID = ++this.#lastLease;
    await this.#other.call("LeaseGrant", { ID, TTL: 2 });
    const renew = async (): Promise<void> => {
      const body = await this.#other.call("LeaseKeepAlive", { ID });
      if (messageCodec("etcdserverpb.LeaseKeepAliveResponse").decode(body).TTL === 0)
        throw new Error("a renewed lease was lost");
    };
    const before = await this.#readProbe();
    let isDone = false;
    let waitMs = 0;
    const repeat = async (call: () => Promise<unknown>): Promise<void> => {
      while (!isDone) {
        const startedAt = performance.now();
        await call();
        waitMs = Math.max(waitMs, performance.now() - startedAt);
        await pause(BETWEEN_REQUESTS_MS);
      }
    };
    const others = [() => this.#write(), () => this.revision(), renew].map(repeat);
    const sent = request().finally(() => {
      isDone = true;
    });
    await Promise.all([sent, ...others]);
    const { cpuMs, stallMs } = await this.#readProbe();
    return { items: this.#keys, cpuMs: cpuMs - before.cpuMs, stallMs, waitMs, outcome: "OK" };
  }

  async #write(): Promise<number> {
    const body = await this.#other.call("Put", { key: OTHER_KEY });
    return messageCodec("etcdserverpb.PutResponse").decode(body).header!.revision;
  }

  async #range(request: object) {
    return messageCodec("etcdserverpb.RangeResponse").decode(await this.#other.call("Range", request));
  }

  async #readProbe(): Promise<{ cpuMs: number; stallMs: number }> {
    this.#probe ??= connect(join(this.#folder, "probe")).on("error", () => this.#probe?.destroy());
    this.#probe.write("\n");
    const [data] = await once(this.#probe, "data", { signal: AbortSignal.timeout(START_LIMIT_MS) });
    return JSON.parse(String(data));
  }
}
