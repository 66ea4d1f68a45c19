/**
 * Takes renewed certificates into use without a restart: looks at the files every minute, as kube-apiserver
 * does, and hands what has changed to the front door.
 */
import type { Clock, Log, Timer } from "@quorate/base";
import { RenewedFiles } from "./renewed-files.ts";

/** Where texts come from, and where they go. */
export interface CredentialReloadOptions<Texts> {
  readonly clock: Clock;
  readonly log: Log;
  /** Reads and checks the files. */
  readonly read: () => Promise<Texts>;
  /** Takes the texts from now on. */
  readonly apply: (texts: Texts) => void;
  /** What is in use now. */
  readonly current: Texts;
}

const INTERVAL_MS = 60_000;

/** Looks every minute from its making on, until `stop`. */
export class CredentialReload<Texts> {
  readonly #options: CredentialReloadOptions<Texts>;
  readonly #files: RenewedFiles<Texts>;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: CredentialReloadOptions<Texts>) {
    this.#options = options;
    this.#files = new RenewedFiles(options);
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#isStopped) return;
    this.#timer = this.#options.clock.setTimer(INTERVAL_MS, () => {
      void this.#look().finally(() => this.#schedule());
    });
  }

  async #look(): Promise<void> {
    const texts = await this.#files.take();
    if (texts !== undefined && !this.#isStopped) this.#options.apply(texts);
  }
}
