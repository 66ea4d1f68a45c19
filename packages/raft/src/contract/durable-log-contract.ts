/** The contract suite of DurableLog, run on the write-ahead log in the disk package. */
import { b, type ContractTest } from "@quorate/base/contract-test";
import type { DurableLog, LogBatch, RecoveredLog } from "../durable-log.ts";
import type { Entry, HardState } from "../message.ts";

/** A log, and what it held when it was opened. */
export interface OpenedLog {
  readonly log: DurableLog;
  readonly recovered: RecoveredLog;
}

/** How the suite gets its logs. */
export interface DurableLogContractOptions {
  readonly test: ContractTest;
  /** Opens the log with that number; it is empty the first time. */
  readonly open: (place: number) => Promise<OpenedLog>;
}

const entry = (index: number, term: number): Entry => ({
  index,
  term,
  type: "normal",
  data: b(`${index}/${term}`),
});
const entries = (from: number, to: number, term: number): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, at) => entry(from + at, term));
const hard = (term: number, commit: number): HardState => ({ term, vote: 3n, commit });
const shown = (all: readonly Entry[]): string => all.map(({ index, term }) => `${index}/${term}`).join(" ");

/** Declares the suite's tests. */
export function durableLogContract({ test, open }: DurableLogContractOptions): void {
  let places = 0;
  /** Writes batches to a new log, and returns what a later start finds. */
  const written = async (...batches: LogBatch[]): Promise<RecoveredLog> => {
    const place = ++places;
    const { log } = await open(place);
    for (const batch of batches) await log.append(batch);
    await log.close();
    const again = await open(place);
    await again.log.close();
    return again.recovered;
  };

  test("a log begins with nothing", async (t) => {
    const { start, entries: found, hardState } = await written();
    t.deepEqual([start, found.length], [{ index: 0, term: 0 }, 0]);
    t.deepEqual([hardState.term, hardState.vote, hardState.commit], [0, 0n, 0]);
  });

  test("entries and what was voted are there after the next start, byte for byte", async (t) => {
    const found = await written(
      { entries: entries(1, 3, 1), hardState: hard(1, 2) },
      { entries: [entry(4, 2)] },
    );
    t.is(shown(found.entries), "1/1 2/1 3/1 4/2");
    t.is(Buffer.from(found.entries[3]!.data).toString(), "4/2");
    t.deepEqual([found.hardState.term, found.hardState.vote, found.hardState.commit], [1, 3n, 2]);
  });

  test("an entry at an index that is there replaces it and all later ones", async (t) => {
    const found = await written({ entries: entries(1, 5, 1) }, { entries: [entry(3, 2)] });
    t.is(shown(found.entries), "1/1 2/1 3/2");
  });

  test("what is trimmed is gone, and the rest follows on the point", async (t) => {
    const found = await written({ entries: entries(1, 6, 1) }, { entries: [], trim: { index: 4, term: 1 } });
    t.deepEqual([found.start.index, found.start.term, shown(found.entries)], [4, 1, "5/1 6/1"]);
  });

  test("a reset forgets all, also what comes in the same batch's place", async (t) => {
    const reset = { index: 100, term: 7 };
    const found = await written(
      { entries: entries(1, 6, 1) },
      { reset, entries: [entry(101, 7)], hardState: hard(7, 100) },
    );
    t.deepEqual([found.start.index, found.start.term, shown(found.entries)], [100, 7, "101/7"]);
  });

  test("durable entries are read back from anywhere that was not trimmed", async (t) => {
    const { log } = await open(++places);
    await log.append({ entries: entries(1, 5, 1) });
    await log.append({ entries: entries(4, 8, 2) });
    if (log.readEntries) t.is(shown(log.readEntries(2, 7)), "2/1 3/1 4/2 5/2 6/2");
    else t.is(log.readEntries, undefined);
    await log.close();
  });
}
