/**
 * When this process saw each revision, so that a client can ask for the state at a time. The store itself
 * keeps no times.
 */

/** Bound: at this many entries, every other one of the older half is dropped. */
const ENTRIES_MAX = 32_768;

/** At most one entry a millisecond: the time of a change, and the revision before it. */
export class RevisionTimes {
  #times: number[] = [];
  #before: number[] = [];

  /** Notes that the revision is about to advance from `before`; 0 stands for "unknown". */
  note(wallMs: number, before: number): void {
    if (wallMs <= (this.#times.at(-1) ?? Number.NEGATIVE_INFINITY)) return;
    if (this.#times.length === ENTRIES_MAX) {
      const isKept = (_: number, index: number) => index % 2 === 0 || index >= ENTRIES_MAX / 2;
      this.#times = this.#times.filter(isKept);
      this.#before = this.#before.filter(isKept);
    }
    this.#times.push(wallMs);
    this.#before.push(before);
  }

  /** The revision at a time; undefined before the first revision that this process saw. */
  find(wallMs: number, current: number): number | undefined {
    const index = this.#times.findIndex((time) => time > wallMs);
    return (index < 0 ? current : this.#before[index]) || undefined;
  }
}
