/** How a member's process ends when it can't go on. */
import { CodedError } from "@quorate/base";
import { exitCodeOf, failureLine } from "@quorate/host/failure-line";
import { reportToParent } from "@quorate/host/member-report";

/** Prints one line, tells `quorate cluster` if that is the parent, and exits. */
export async function exitAfterFailure(error: unknown): Promise<never> {
  const code = error instanceof CodedError ? error.code : "INTERNAL";
  const message = failureLine(error);
  process.stderr.write(`quorate: ${message}\n`);
  await reportToParent({ event: "failed", code, message });
  // Threads and sockets of a half-started member must not keep the process.
  process.exit(exitCodeOf(error));
}
