/**
 * A configuration file that is taken into use again whenever it changes. It is looked at every second, which
 * costs a look at its times; a file that can't be used leaves in force what was, is counted, and tried again
 * while it may still come right by itself.
 */
import { type Clock, type Log, messageOf, startPolling } from "@quorate/base";

/** What a file holds now. */
export interface ConfigurationFile {
  readonly content: unknown;
  /** `sha256:...` of its bytes. */
  readonly hash: string;
}

/** Where a configuration lies, and how processes read it. */
export interface ConfigurationSource {
  /** Changes with every change of the file; rejects where there is none. */
  stamp(): Promise<string>;
  read(): Promise<ConfigurationFile>;
}

/** How a file is followed. */
export interface FollowedFileOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** What the log calls it. */
  readonly name: string;
  readonly source: ConfigurationSource;
  /** That of the file in use. */
  readonly hash: string;
  /** Takes a new content into use, whole or not at all; rejects with the reason. */
  readonly apply: (file: ConfigurationFile) => Promise<void>;
  readonly succeeded: (hash: string) => void;
  readonly failed: () => void;
}

const LOOK_MS = 1_000;
/** As often as the reference tries a file again that was no good. */
const AGAIN_MS = 60_000;

/** Looks from its making until `stop`. */
export class FollowedFile {
  readonly #options: FollowedFileOptions;
  #hash: string;
  #stamp: string | undefined;
  #againAt = Number.POSITIVE_INFINITY;
  readonly stop: () => void;

  constructor(options: FollowedFileOptions) {
    this.#options = options;
    this.#hash = options.hash;
    this.stop = startPolling(options.clock, LOOK_MS, (isStopped) => this.#check(isStopped)).stop;
  }

  async #check(isStopped: () => boolean): Promise<void> {
    const { clock, log, name, source, apply, succeeded, failed } = this.#options;
    const stamp = await source.stamp().catch((error: unknown) => messageOf(error));
    if (stamp === this.#stamp && clock.now() < this.#againAt) return;
    this.#stamp = stamp;
    this.#againAt = Number.POSITIVE_INFINITY;
    try {
      const file = await source.read();
      if (isStopped() || file.hash === this.#hash) return;
      await apply(file);
      this.#hash = file.hash;
      succeeded(file.hash);
      log("info", `${name}: the changed file is in use`);
    } catch (error) {
      this.#againAt = clock.now() + AGAIN_MS;
      failed();
      log("error", `${name}: the changed file can't be used, what was stays in force`, {
        why: messageOf(error),
      });
    }
  }
}
