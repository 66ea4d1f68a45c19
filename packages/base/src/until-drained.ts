/** Waits out a stream's backpressure. */

interface Emitter<Event> {
  on(event: Event, listener: () => void): unknown;
  off(event: Event, listener: () => void): unknown;
}

/** Resolves at the next `drain` of `writer` or `close` of `sink`, and leaves no listener behind. */
export function untilDrained(writer: Emitter<"drain">, sink: Emitter<"close">): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      writer.off("drain", done);
      sink.off("close", done);
      resolve();
    };
    writer.on("drain", done);
    sink.on("close", done);
  });
}
