/** A progress bar on standard error, for work that is counted in bytes. */
import { ProgressLine } from "../../terminal/progress-line.ts";
import { renderBytes } from "../../terminal/render-table.ts";

const WIDTH = 24;

/** Runs `work` with a callback that draws the bar. */
export async function withProgressBar<Result>(
  label: string,
  work: (progress: (done: number, total: number) => void) => Promise<Result>,
): Promise<Result> {
  const line = new ProgressLine(process.stderr);
  const render = (done: number, total: number): string => {
    const share = total > 0 ? done / total : 1;
    const bar = "#".repeat(Math.floor(share * WIDTH)).padEnd(WIDTH, "-");
    return `${label} [${bar}] ${Math.floor(share * 100)}% of ${renderBytes(total)}`;
  };
  try {
    return await work((done, total) => line.show(() => render(done, total), done >= total));
  } finally {
    line.end();
  }
}
