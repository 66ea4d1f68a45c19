/**
 * A watch whose changes are decrypted on their way. Where a key has to be asked for, that change and all
 * behind it wait, so that their order stays; else nothing waits.
 */
import type { WatchBatch, WatchSink } from "@quorate/mvcc";

/** Between the store's watch and who asked for it. */
export class OpenedWatch implements WatchSink {
  readonly #sink: WatchSink;
  readonly #open: (batch: WatchBatch) => WatchBatch | Promise<WatchBatch>;
  #waiting: Promise<void> | undefined;
  #isOver = false;

  /** `open` never rejects. */
  constructor(sink: WatchSink, open: (batch: WatchBatch) => WatchBatch | Promise<WatchBatch>) {
    this.#sink = sink;
    this.#open = open;
  }

  /** Resolves once what has come so far is handed on; undefined where nothing waits. */
  get waiting(): Promise<void> | undefined {
    return this.#waiting;
  }

  batch(batch: WatchBatch): void {
    const opened = this.#open(batch);
    if (this.#waiting === undefined && !(opened instanceof Promise)) this.#sink.batch(opened);
    else this.#behind(async () => this.#sink.batch(await opened));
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
