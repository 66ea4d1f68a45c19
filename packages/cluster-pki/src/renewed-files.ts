/**
 * Certificate rotation without a restart. The store checks the files before each handshake, as etcd does; the
 * API server once a minute, as kube-apiserver does (`poll`). Unusable files (a half-done rotation) are logged
 * once and ignored; the current certificates stay in use.
 */
import { stat } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { type Clock, type Log, messageOf, startPolling } from "@quorate/base";

/** How the files are read. */
export interface RenewedFilesOptions<Content> {
  /** Reads and checks the files. */
  readonly read: () => Promise<Content>;
  /**
   * The files that `read` reads; it is called only when one has changed. Undefined entries are ignored;
   * without any path it is called every time.
   */
  readonly paths?: readonly (string | undefined)[];
  /** The content in use; if absent, the first read counts as a change. */
  readonly current?: Content;
  readonly log: Log;
}

const POLL_MS = 60_000;

/** Reloads a set of certificate files. */
export class RenewedFiles<Content> {
  readonly #options: RenewedFilesOptions<Content>;
  readonly #paths: readonly string[];
  #current: Content | undefined;
  #seen: string | undefined;
  #looking: Promise<Content | undefined> | undefined;
  #problem: string | undefined;

  constructor(options: RenewedFilesOptions<Content>) {
    this.#options = options;
    this.#paths = (options.paths ?? []).filter((path) => path !== undefined);
    this.#current = options.current;
  }

  /** The content, if it has changed. Never rejects. */
  take(): Promise<Content | undefined> {
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  /** Checks every minute until `stop`, and applies what has changed. */
  poll(clock: Clock, apply: (content: Content) => void): { stop(): void } {
    return startPolling(clock, POLL_MS, async (isStopped) => {
      const content = await this.take();
      if (content !== undefined && !isStopped()) apply(content);
    });
  }

  async #look(): Promise<Content | undefined> {
    const { read, log } = this.#options;
    try {
      const stamp = await this.#stamp();
      if (stamp !== "" && stamp === this.#seen) return undefined;
      const content = await read();
      this.#seen = stamp;
      this.#problem = undefined;
      if (isDeepStrictEqual(content, this.#current)) return undefined;
      const isRenewal = this.#current !== undefined;
      this.#current = content;
      if (isRenewal) log("info", "renewed certificates are in use", this.#named());
      return content;
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== this.#problem) log("warn", "renewed certificates can't be used", { why: problem });
      this.#problem = problem;
      return undefined;
    }
  }

  #named(): { readonly files?: string } {
    return this.#paths.length > 0 ? { files: this.#paths.join(", ") } : {};
  }

  /** Of the files' identity, time and length: a rename puts another file there, a write changes the time. */
  async #stamp(): Promise<string> {
    const stats = await Promise.all(this.#paths.map((path) => stat(path, { bigint: true })));
    return stats.map(({ ino, mtimeNs, ctimeNs, size }) => [ino, mtimeNs, ctimeNs, size].join("/")).join();
  }
}

/** Adapts a line-based logger: message and fields in one line. */
export function logOfLines(note: (line: string) => void): Log {
  return (_level, message, fields = {}) => note([message, ...Object.values(fields)].join(": "));
}
