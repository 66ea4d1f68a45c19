/**
 * Detects whether `quorate import` is filling the store below an API server. The objects are incomplete then:
 * the garbage collector would delete dependents whose owners are not copied yet, and any write would make the
 * copy differ from its source. So controllers pause and writes get 503 until the import has removed its mark.
 */
import { type Clock, hasCode, type Log, type Timer } from "@quorate/base";
import type { Leadership } from "@quorate/controllers";
import type { Kv, Watch } from "@quorate/mvcc";
import { serviceUnavailable } from "@quorate/object";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import { MARK_KEY, parseMark } from "./copy-mark.ts";

const RETRY_MS = 200;
const RETRY_MS_MAX = 60_000;
const IMPORTING =
  "quorate import is filling the store, so controllers pause and writes are rejected. If it was interrupted, " +
  `run it again; to give it up, delete the key ${MARK_KEY}`;

/** What it watches, and for whom. */
export interface ImportGuardOptions {
  readonly kv: Kv;
  readonly clock: Clock;
  readonly log: Log;
  /** `--etcd-prefix`: an import of other keys is of no concern. */
  readonly keyPrefix?: string | undefined;
}

/** Watches the mark of an import from `open` until `close`. */
export class ImportGuard {
  readonly #options: ImportGuardOptions;
  readonly #listeners = new Set<() => void>();
  #isImporting = false;
  #isClosed = false;
  #retryMs = RETRY_MS;
  #watch: Watch | undefined;
  #timer: Timer | undefined;

  constructor(options: ImportGuardOptions) {
    this.#options = options;
  }

  get isImporting(): boolean {
    return this.#isImporting;
  }

  /** Resolves after the first read of the marker, and never rejects: a failed read is retried. */
  async open(): Promise<void> {
    const { kv } = this.#options;
    try {
      const { kvs, header } = await kv.range({ key: MARK_KEY });
      if (this.#isClosed) return;
      this.#retryMs = RETRY_MS;
      this.#note(kvs[0]?.value);
      this.#watch = kv.watch(
        { key: MARK_KEY, startRevision: header.revision + 1 },
        {
          batch: ({ changes }) => {
            for (const { type, kv } of changes) this.#note(type === "put" ? kv.value : undefined);
          },
          closed: (error) => this.#retry(error),
        },
      );
    } catch (error) {
      this.#retry(error);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#watch?.cancel();
  }

  /** Throws a 503 during an import. */
  readonly requireWritable = (): void => {
    if (this.#isImporting) throw serviceUnavailable(IMPORTING);
  };

  /** As `leadership`, but nobody leads during an import. */
  suspend(leadership: Leadership): Leadership {
    const leads = () => leadership.isLeader && !this.#isImporting;
    return {
      get isLeader() {
        return leads();
      },
      onChange: (changed) => {
        const forget = leadership.onChange(changed);
        this.#listeners.add(changed);
        return () => {
          forget();
          this.#listeners.delete(changed);
        };
      },
    };
  }

  /** Backs off, since an etcd whose roles grant only the API server's prefix denies the read permanently. */
  #retry(error: unknown): void {
    if (this.#isClosed || hasCode(error, "STOPPED")) return;
    this.#timer = this.#options.clock.setTimer(this.#retryMs, () => void this.open());
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
  }

  #note(mark: Uint8Array | undefined): void {
    const isImporting = mark !== undefined && this.#concerns(mark);
    if (isImporting === this.#isImporting) return;
    this.#isImporting = isImporting;
    if (isImporting) this.#options.log("warn", IMPORTING);
    else this.#options.log("info", "quorate import has ended: writes are accepted again");
    for (const listener of this.#listeners) listener();
  }

  #concerns(mark: Uint8Array): boolean {
    const root = `${this.#options.keyPrefix ?? STORE_DEFAULTS.root}/`;
    try {
      const { prefix } = parseMark(mark);
      return root.startsWith(prefix) || prefix.startsWith(root);
    } catch {
      // Somebody else's value under that key.
      return false;
    }
  }
}
