/** The exit status of a command in a container, as sent on the error stream. */

/** A Status, as far as it is needed here. */
export interface CommandStatus {
  readonly status: "Success" | "Failure";
  readonly message?: string;
  readonly reason?: string;
  readonly code?: number;
  readonly details?: { readonly causes: readonly { readonly reason: string; readonly message: string }[] };
}

/** The command ran, and ended with `code`. */
export function exitStatus(code: number): CommandStatus {
  if (code === 0) return { status: "Success" };
  return {
    status: "Failure",
    message: `command terminated with non-zero exit code: exit status ${code}`,
    reason: "NonZeroExitCode",
    details: { causes: [{ reason: "ExitCode", message: String(code) }] },
  };
}

/** The command could not be run, or its result is unknown. */
export function failureStatus(message: string): CommandStatus {
  return {
    status: "Failure",
    message: `Internal error occurred: ${message}`,
    reason: "InternalError",
    details: { causes: [{ reason: "", message }] },
    code: 500,
  };
}

/** The bytes for the error stream: JSON since version 4, before it the message of a failure alone. */
export function statusText(status: CommandStatus, isJson: boolean): string {
  if (isJson) return JSON.stringify({ metadata: {}, ...status });
  return status.status === "Success" ? "" : (status.message ?? "");
}

/** Undefined if the string is not a Status: it is an error message then. */
export function readStatus(text: string): CommandStatus | undefined {
  try {
    const status: unknown = JSON.parse(text);
    if (typeof status === "object" && status !== null && "status" in status) return status as CommandStatus;
  } catch {
    // An old kubelet's message.
  }
  return undefined;
}
