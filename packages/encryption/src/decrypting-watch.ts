/**
 * A watch whose changes are decrypted on their way. If a key needs a KMS call, that change and all later ones
 * wait, which keeps their order; else nothing waits.
 */
import type { WatchBatch, WatchSink } from "@quorate/mvcc";

/** Sits between the store's watch and its consumer. */
export class DecryptingWatch implements WatchSink {
  readonly #sink: WatchSink;
  readonly #decrypt: (batch: WatchBatch) => WatchBatch | Promise<WatchBatch>;
  #waiting: Promise<void> | undefined;
  #isOver = false;

  /** `decrypt` never rejects. */
  constructor(sink: WatchSink, decrypt: (batch: WatchBatch) => WatchBatch | Promise<WatchBatch>) {
    this.#sink = sink;
    this.#decrypt = decrypt;
  }

  /** Resolves once what has come so far is handed on; undefined where nothing waits. */
  get waiting(): Promise<void> | undefined {
    return this.#waiting;
  }

  batch(batch: WatchBatch): void {
    const decrypted = this.#decrypt(batch);
    if (this.#waiting === undefined && !(decrypted instanceof Promise)) this.#sink.batch(decrypted);
    else this.#behind(async () => this.#sink.batch(await decrypted));
  }

  closed(error: Error | undefined): void {
    const close = (): void => {
      this.#isOver = true;
      this.#sink.closed(error);
    };
    if (this.#waiting === undefined) close();
    else this.#behind(close);
  }

  /** Nothing is handed on any more. */
  end(): void {
    this.#isOver = true;
  }

  #behind(run: () => void | Promise<void>): void {
    const waiting = (this.#waiting ?? Promise.resolve())
      .then(() => (this.#isOver ? undefined : run()))
      .finally(() => {
        if (this.#waiting === waiting) this.#waiting = undefined;
      });
    this.#waiting = waiting;
  }
}
