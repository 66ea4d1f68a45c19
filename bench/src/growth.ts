/** `npm run growth`: what each input costs at one size and at ten times that, and who waits meanwhile. */
import { parseArgs } from "node:util";
import type { GrowthSuite } from "./growth/growth-case.ts";
import { rowText, summaryText, TABLE_HEAD } from "./growth/growth-report.ts";
import { delaysOthers, type GrowthRow, growsTooFast, measureRow } from "./growth/growth-row.ts";
import { SUITES } from "./growth/suites.ts";
import { onInterrupt } from "./on-interrupt.ts";
import { positive } from "./positive.ts";

const HELP = `npm run growth -- [options]

  --only PATTERN   the cases whose names match this regular expression
  --items N        the larger size; the smaller one is a tenth of it (default: the suite's own)
  --list           names the cases and runs none
  --all            prints every case (default: those that miss a target, and the slowest of each suite)
  --smoke          a few cases at a tiny size

A name begins with its suite: ${Object.keys(SUITES).join(", ")}.
Exits with 1 where a case fails, as with a 500 or without a response.
`;

/** Rows of a suite that are printed although they meet the targets. */
const SLOWEST = 5;

interface RunOptions {
  readonly only: RegExp;
  readonly items: number | undefined;
  readonly list: boolean;
  readonly all: boolean;
  readonly smoke: boolean;
}

class GrowthRun {
  readonly #options: RunOptions;
  readonly #rows: GrowthRow[] = [];
  #failures = 0;
  #isInterrupted = false;
  #running: GrowthSuite | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
  }

  /** Resolves with the exit code. */
  async run(): Promise<number> {
    const { list, only } = this.#options;
    onInterrupt(() => {
      this.#isInterrupted = true;
      return this.#running?.close();
    });
    if (!list) process.stdout.write(TABLE_HEAD);
    for (const [name, make] of Object.entries(SUITES)) {
      this.#running = make();
      try {
        await this.#runSuite(name, this.#running);
      } finally {
        await this.#running.close();
      }
    }
    if (list) return 0;
    if (this.#rows.length + this.#failures === 0) throw new Error(`no case matches ${only}: see --list`);
    process.stdout.write(summaryText(this.#rows, this.#failures));
    return this.#failures === 0 ? 0 : 1;
  }

  async #runSuite(suiteName: string, suite: GrowthSuite): Promise<void> {
    const { only, list, all, smoke, items = smoke ? suite.smokeItems : suite.items } = this.#options;
    const unprinted: GrowthRow[] = [];
    for (const one of suite.cases(smoke)) {
      const name = `${suiteName} ${one.name}`;
      if (!only.test(name)) continue;
      if (list) {
        process.stdout.write(`${name}\n`);
        continue;
      }
      try {
        const row = await measureRow(name, one, items);
        this.#rows.push(row);
        if (all || growsTooFast(row) || delaysOthers(row)) process.stdout.write(rowText(row));
        else unprinted.push(row);
      } catch (error) {
        // The process ends as soon as the servers have stopped.
        if (this.#isInterrupted) await new Promise(() => {});
        this.#failures++;
        process.stdout.write(`| ${name} | ${items} | FAILED: ${(error as Error).message} |\n`);
      }
    }
    const delayOf = ({ large }: GrowthRow) => large.stallMs ?? large.waitMs;
    unprinted.sort((a, b) => delayOf(b) - delayOf(a));
    process.stdout.write(unprinted.slice(0, SLOWEST).map(rowText).join(""));
  }
}

try {
  const { values } = parseArgs({
    options: {
      only: { type: "string", default: "" },
      items: { type: "string" },
      list: { type: "boolean", default: false },
      all: { type: "boolean", default: false },
      smoke: { type: "boolean", default: false },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  const items = values.items === undefined ? undefined : positive(values.items, "items");
  if (values.help) process.stdout.write(HELP);
  else process.exitCode = await new GrowthRun({ ...values, only: new RegExp(values.only), items }).run();
} catch (error) {
  process.stderr.write(`growth: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
