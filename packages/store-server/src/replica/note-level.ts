/** The log level of the replica's messages, which come as plain lines. */

const WARNINGS = /^refused member|--quota-backend-bytes|--force-new-cluster|quorate member update/;

/** `warn` for a message that calls for an operator. */
export function noteLevel(line: string): "warn" | "info" {
  return WARNINGS.test(line) ? "warn" : "info";
}
