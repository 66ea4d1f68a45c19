/**
 * Reloads a configuration file when it changes. Its timestamps are polled every second. If the new content is
 * invalid, the previous configuration stays in effect, and the failure is counted and retried.
 */
import { type Clock, type Log, messageOf, startPolling } from "@quorate/base";

/** A file's current content. */
export interface ConfigurationFile {
  readonly content: unknown;
  /** `sha256:...` of its bytes. */
  readonly hash: string;
}

/** Reads a configuration file. */
export interface ConfigurationSource {
  /** Changes with every change of the file; rejects where there is none. */
  stamp(): Promise<string>;
  read(): Promise<ConfigurationFile>;
}

/** How a file is reloaded. */
export interface ReloadedFileOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** Its name in the log. */
  readonly name: string;
  readonly source: ConfigurationSource;
  /** The hash of the file in effect. */
  readonly hash: string;
  /** Applies new content atomically; rejects with the reason. */
  readonly apply: (file: ConfigurationFile) => Promise<void>;
  readonly succeeded: (hash: string) => void;
  readonly failed: () => void;
}

const POLL_MS = 1_000;
/** kube-apiserver's retry interval for an invalid file. */
const RETRY_MS = 60_000;

/** Polls from construction until `stop`. */
export class ReloadedFile {
  readonly #options: ReloadedFileOptions;
  #hash: string;
  #stamp: string | undefined;
  #retryAt = Number.POSITIVE_INFINITY;
  readonly stop: () => void;

  constructor(options: ReloadedFileOptions) {
    this.#options = options;
    this.#hash = options.hash;
    this.stop = startPolling(options.clock, POLL_MS, (isStopped) => this.#check(isStopped)).stop;
  }

  async #check(isStopped: () => boolean): Promise<void> {
    const { clock, log, name, source, apply, succeeded, failed } = this.#options;
    const stamp = await source.stamp().catch((error: unknown) => messageOf(error));
    if (stamp === this.#stamp && clock.now() < this.#retryAt) return;
    this.#stamp = stamp;
    this.#retryAt = Number.POSITIVE_INFINITY;
    try {
      const file = await source.read();
      if (isStopped() || file.hash === this.#hash) return;
      await apply(file);
      this.#hash = file.hash;
      succeeded(file.hash);
      log("info", `${name}: the changed file is in use`);
    } catch (error) {
      this.#retryAt = clock.now() + RETRY_MS;
      failed();
      log("error", `${name}: the changed file can't be used, what was stays in force`, {
        why: messageOf(error),
      });
    }
  }
}
