/**
 * Failed writes to stdout and stderr. Safety: none ends the process, since a restore or an undo must not stop
 * half way because of `| head`.
 */
import { escapeControlCharacters } from "@quorate/base";

function hasReaderGone({ code }: NodeJS.ErrnoException): boolean {
  return code === "EPIPE" || code === "ECONNRESET" || (code === "EIO" && process.stdout.isTTY);
}

/** A reader that has gone is no failure. Output that is lost otherwise is reported, with exit code 1. */
export function handleOutputErrors(): void {
  let isReported = false;
  process.stderr.on("error", () => {});
  process.stdout.on("error", (error) => {
    if (isReported || hasReaderGone(error)) return;
    isReported = true;
    process.stderr.write(`quorate: stdout can't be written: ${escapeControlCharacters(error.message)}\n`);
    process.once("exit", (code) => {
      if (code === 0) process.exitCode = 1;
    });
  });
}
