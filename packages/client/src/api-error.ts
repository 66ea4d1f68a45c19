/** An error response of the API server. */
export class ApiError extends Error {
  readonly code: number;
  /** `NotFound`, `Conflict`, `Invalid`, ... */
  readonly reason: string;

  constructor(code: number, reason: string, message: string) {
    super(message);
    this.name = "ApiError";
    this.code = code;
    this.reason = reason;
  }
}
