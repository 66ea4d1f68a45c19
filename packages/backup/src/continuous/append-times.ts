/**
 * When this member appended each log entry, by the wall clock. The leader's append follows the start of a
 * request and precedes its acknowledgement, and so does that of every follower in the committing majority.
 * Log entries hold no time, so the times are kept beside the log: in memory, and for a restart in a file that
 * is appended to every few milliseconds and never synced.
 *
 * A mark is four float64: first index, last index, term, microseconds. Index and term identify an entry, so
 * the mark of an entry that was overwritten matches nothing. Bound: one mark per append of the retained log.
 */
import { type FileHandle, open, readFile, rename, writeFile } from "node:fs/promises";
import type { LogEntry } from "./segment-codec.ts";

const FIELDS = 4;
const MARK_BYTES = FIELDS * 8;
/** What a crash can lose of the times. */
const SAVE_MS = 100;
/** Marks are dropped, and the file rewritten, once this many and half of all are obsolete. */
const OBSOLETE_MARKS_MIN = 20_000;

function bytesOf(marks: readonly number[]): Uint8Array {
  return new Uint8Array(Float64Array.from(marks).buffer);
}

/** The append times of one member. */
export class AppendTimes {
  readonly #path: string;
  /** Ascending by index. */
  #marks: number[] = [];
  #unsaved: number[] = [];
  #mustRewrite = true;
  #saving: Promise<void> = Promise.resolve();
  #file: FileHandle | undefined;
  #timer: NodeJS.Timeout | undefined;
  #clockOffset = performance.timeOrigin;

  private constructor(path: string) {
    this.#path = path;
  }

  /** Reads the file up to its first invalid mark; without a file no time is known. */
  static async open(path: string): Promise<AppendTimes> {
    const times = new AppendTimes(path);
    const bytes = await readFile(path).catch(() => Buffer.alloc(0));
    const whole = bytes.subarray(0, bytes.length - (bytes.length % MARK_BYTES));
    const saved = new Float64Array(new Uint8Array(whole).buffer);
    for (let at = 0; at < saved.length; at += FIELDS) {
      const mark = saved.subarray(at, at + FIELDS);
      if (!mark.every((field) => Number.isSafeInteger(field) && field > 0)) break;
      times.#add(mark[0]!, mark[1]!, mark[2]!, mark[3]!);
    }
    return times;
  }

  /** Notes that these consecutive entries are appended now. */
  appended(entries: readonly LogEntry[]): void {
    const micros = this.#nowMicros();
    let first = entries[0]!.index;
    for (let at = 0; at < entries.length; at++) {
      const { index, term } = entries[at]!;
      if (entries[at + 1]?.term === term) continue;
      this.#add(first, index, term, micros);
      this.#unsaved.push(first, index, term, micros);
      first = index + 1;
    }
    this.#timer ??= setTimeout(() => void this.#save(), SAVE_MS).unref();
  }

  /** Microseconds for each of `terms.length` entries from `first` on; 0 where this member has no time. */
  lookUp(first: number, terms: readonly number[]): number[] {
    const marks = this.#marks;
    let at = this.#find(first);
    return terms.map((term, offset) => {
      while (at < marks.length && marks[at + 1]! < first + offset) at += FIELDS;
      return marks[at]! <= first + offset && marks[at + 2] === term ? marks[at + 3]! : 0;
    });
  }

  /** The entries before `index` are no longer in the log. */
  trim(index: number): void {
    const obsolete = this.#find(index);
    if (obsolete < OBSOLETE_MARKS_MIN * FIELDS || obsolete * 2 < this.#marks.length) return;
    this.#marks = this.#marks.slice(obsolete);
    this.#mustRewrite = true;
  }

  /** Saves what is left. */
  async close(): Promise<void> {
    await this.#save();
    await this.#closeFile();
  }

  async #closeFile(): Promise<void> {
    await this.#file?.close().catch(() => {});
    this.#file = undefined;
  }

  /** Writes the new marks. Never rejects: after a failure the next call rewrites the file. */
  #save(): Promise<void> {
    this.#saving = this.#saving.then(async () => {
      const [isRewrite, unsaved] = [this.#mustRewrite, this.#unsaved];
      clearTimeout(this.#timer);
      this.#timer = undefined;
      this.#unsaved = [];
      this.#mustRewrite = false;
      try {
        if (isRewrite) {
          await this.#closeFile();
          await writeFile(`${this.#path}.tmp`, bytesOf(this.#marks), { mode: 0o600 });
          await rename(`${this.#path}.tmp`, this.#path);
        } else if (unsaved.length > 0) {
          this.#file ??= await open(this.#path, "a");
          await this.#file.appendFile(bytesOf(unsaved));
        }
      } catch {
        this.#mustRewrite = true;
      }
    });
    return this.#saving;
  }

  #add(first: number, last: number, term: number, micros: number): void {
    const marks = this.#marks;
    while (marks.length > 0 && marks[marks.length - FIELDS]! >= first) marks.length -= FIELDS;
    if (marks.length > 0 && marks[marks.length - 3]! >= first) marks[marks.length - 3] = first - 1;
    marks.push(first, last, term, micros);
  }

  /** The position of the first mark that ends at or after `index`. */
  #find(index: number): number {
    let [low, high] = [0, this.#marks.length / FIELDS];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#marks[middle * FIELDS + 1]! < index) low = middle + 1;
      else high = middle;
    }
    return low * FIELDS;
  }

  /** The wall clock has only milliseconds; the monotonic one, held within them, supplies the fraction. */
  #nowMicros(): number {
    const before = Date.now();
    const elapsed = performance.now();
    const now = Math.min(Math.max(elapsed + this.#clockOffset, before), Date.now() + 0.999);
    this.#clockOffset = now - elapsed;
    return Math.floor(now * 1000);
  }
}
