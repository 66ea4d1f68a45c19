/** The growth benchmark's report, as Markdown. */
import {
  DELAY_MS_MAX,
  delaysOthers,
  GROWTH_MAX,
  type GrowthRow,
  growsTooFast,
  growthOf,
} from "./growth-row.ts";

/** What stands above the rows. */
export const TABLE_HEAD =
  "| case | items | response | CPU ms, 1x | CPU ms, 10x | growth | " +
  "longest stall, CPU ms | longest wait, ms | |\n" +
  "|---|---|---|---|---|---|---|---|---|\n";

/** One line of the table. */
export function rowText(row: GrowthRow): string {
  const { small, large } = row;
  const costs = [small.cpuMs.toFixed(1), large.cpuMs.toFixed(1), growthOf(row).toFixed(1)];
  const delays = [large.stallMs?.toFixed(0) ?? "", large.waitMs.toFixed(0)];
  const verdict = [growsTooFast(row) ? "GROWS" : "", delaysOthers(row) ? "DELAYS" : ""].join(" ").trim();
  return `| ${[row.name, large.items, large.outcome, ...costs, ...delays, verdict].join(" | ")} |\n`;
}

/** The line below the table. */
export function summaryText(rows: readonly GrowthRow[], failures: number): string {
  const count = (holds: (row: GrowthRow) => boolean) => rows.filter(holds).length;
  const cpuSeconds = rows.reduce((sum, { small, large }) => sum + small.cpuMs + large.cpuMs, 0) / 1000;
  return (
    `\n${rows.length} cases in ${cpuSeconds.toFixed(0)} s of CPU: ` +
    `${count(growsTooFast)} grow more than ${GROWTH_MAX} times, ` +
    `${count(delaysOthers)} delay others by more than ${DELAY_MS_MAX} ms, ${failures} failed\n`
  );
}
