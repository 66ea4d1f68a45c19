/** One source for a changing set of readers. No reader loses data: the slowest sets the pace. */
import type { Readable, Writable } from "node:stream";
import { guardStream } from "@quorate/base";

/** Reads the source from construction on, with or without readers. */
export class Fanout {
  readonly #source: Readable;
  readonly #targets = new Set<Writable>();
  /** The readers that apply backpressure. */
  readonly #full = new Set<Writable>();

  constructor(source: Readable) {
    this.#source = source;
    guardStream(source).on("data", (piece: Buffer) => {
      for (const target of this.#targets) {
        if (target.write(piece)) continue;
        this.#full.add(target);
        source.pause();
      }
    });
  }

  /** The reader gets all data from now on. The caller handles its end and that of the source. */
  add(target: Writable): void {
    this.#targets.add(target);
    target.on("drain", () => this.#free(target));
    target.on("error", () => this.remove(target));
    target.on("close", () => this.remove(target));
  }

  remove(target: Writable): void {
    this.#targets.delete(target);
    this.#free(target);
  }

  #free(target: Writable): void {
    if (this.#full.delete(target) && this.#full.size === 0) this.#source.resume();
  }
}
