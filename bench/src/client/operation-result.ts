/** What the clients of the API and of the store report. */

/** What an operation answers: a status as HTTP has it, and its bytes. */
export interface OperationResult {
  readonly status: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
}
