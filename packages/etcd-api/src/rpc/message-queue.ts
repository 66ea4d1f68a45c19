/** Buffers a client's messages for a handler that reads them one by one. */

/** Bound: messages that wait; beyond it the source is paused. */
const HIGH_MARK = 64;

/** An async iterable that is fed from events. */
export class MessageQueue<Message> implements AsyncIterable<Message> {
  readonly #pause: (paused: boolean) => void;
  #messages: Message[] = [];
  #paused = false;
  #ended = false;
  #error: Error | undefined;
  #wake: (() => void) | undefined;

  constructor(pause: (paused: boolean) => void = () => {}) {
    this.#pause = pause;
  }

  push(message: Message): void {
    if (this.#ended) return;
    this.#messages.push(message);
    if (this.#messages.length >= HIGH_MARK && !this.#paused) this.#setPaused(true);
    this.#wakeReader();
  }

  /** Ends the queue. With an error, reads reject with it and queued messages are dropped. */
  end(error?: Error): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#error = error;
    if (error) this.#messages = [];
    this.#wakeReader();
  }

  /** Resolves with up to `max` queued messages as soon as there is one; with none at the end. */
  async take(max: number): Promise<Message[]> {
    while (this.#messages.length === 0 && !this.#ended) await this.#arrival();
    if (this.#error) throw this.#error;
    return this.#messages.splice(0, max);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Message> {
    for (;;) {
      while (this.#messages.length > 0) yield this.#messages.shift()!;
      if (this.#error) throw this.#error;
      if (this.#ended) return;
      await this.#arrival();
    }
  }

  #arrival(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      if (this.#paused) this.#setPaused(false);
    });
  }

  #wakeReader(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  #setPaused(paused: boolean): void {
    this.#paused = paused;
    this.#pause(paused);
  }
}
