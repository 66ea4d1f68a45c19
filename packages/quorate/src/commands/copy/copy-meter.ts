/** Shows how far a copy is. */
import type { WriteStream } from "node:tty";
import { ProgressLine } from "../../terminal/progress-line.ts";
import type { CopyProgress } from "./copy-key-space.ts";

const LABELS = { deleting: "Deleting", copying: "Copying", verifying: "Comparing" } as const;

/** Writes the progress of one copy to a stream. */
export class CopyMeter {
  readonly #line: ProgressLine;

  constructor(out: WriteStream) {
    this.#line = new ProgressLine(out);
  }

  readonly show = (progress: CopyProgress): void => {
    this.#line.show(() => textOf(progress), progress.keys >= progress.total);
  };

  /** Leaves the cursor on a line of its own. */
  end(): void {
    this.#line.end();
  }
}

function textOf({ phase, keys, total, bytes }: CopyProgress): string {
  const percent = total === 0 ? 100 : Math.floor((keys * 100) / total);
  if (phase === "advancing") return `Advancing the revision by ${keys} of ${total} (${percent} %)`;
  const megabytes = (bytes / 1e6).toFixed(1);
  return `${LABELS[phase]} ${keys} of ${total} keys (${percent} %, ${megabytes} MB)`;
}
