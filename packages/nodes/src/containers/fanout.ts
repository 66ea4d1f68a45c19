/** One source for several readers, who come and go. Nothing is lost to any: the slowest sets the pace. */
import type { Readable, Writable } from "node:stream";
import { guardStream } from "@quorate/base";

/** Reads the source from its making on, with readers or without. */
export class Fanout {
  readonly #source: Readable;
  readonly #targets = new Set<Writable>();
  /** Those that have more than they can take at the moment. */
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

  /** It gets what comes from now on. Its end, and that of the source, are the caller's to tell. */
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
