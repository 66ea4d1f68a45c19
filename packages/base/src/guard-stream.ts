/**
 * Confines an exception in a stream's listener to that stream. Node calls listeners from the event loop,
 * where an exception ends the process: one client's or one pod's bytes would take a member down.
 */
import { escapeControlCharacters } from "./escape-control-characters.ts";

interface Emitter {
  emit(event: string | symbol, ...args: unknown[]): boolean;
  on(event: "error", listener: () => void): unknown;
}

/** A Node stream, or a WebSocket of `ws`. */
type Guarded = Emitter & ({ destroy(error: Error): unknown } | { terminate(): void });

/**
 * From now on, what a listener of the stream throws destroys the stream and is reported as a process warning
 * with its stack. Not for the store's own channels: a state that is half changed must not go on.
 */
export function guardStream<Stream extends Guarded>(stream: Stream): Stream {
  (stream as Emitter).emit = guardedEmit;
  return stream;
}

function guardedEmit(this: Guarded, event: string | symbol, ...args: unknown[]): boolean {
  try {
    return (Object.getPrototypeOf(this) as Emitter).emit.call(this, event, ...args);
  } catch (thrown) {
    const error = thrown instanceof Error ? thrown : new Error(String(thrown));
    const trace = escapeControlCharacters(error.stack ?? error.message);
    process.emitWarning(`a stream was closed because its ${String(event)} listener failed: ${trace}`);
    // Without a listener, the error that `destroy` emits would be thrown in turn.
    this.on("error", () => {});
    if ("destroy" in this) this.destroy(error);
    else this.terminate();
    return true;
  }
}
