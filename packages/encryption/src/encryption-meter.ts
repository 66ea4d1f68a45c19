/** What encryption tells of itself, for the metrics of the reference. */

/** Which way a value went. */
export type TransformationType = "from_storage" | "to_storage";

/** Takes counts and durations; never throws. */
export interface EncryptionMeter {
  /** A value was transformed, or could not be; `status` is gRPC's where a KMS was asked. */
  transformed(
    resource: string,
    type: TransformationType,
    prefix: string,
    seconds: number,
    error: unknown,
  ): void;
  /** A key for values was made. */
  keyMade(seconds: number): void;
  /** The KMS had to be asked for the key of a value. */
  keyMissed(): void;
  kmsAnswered(provider: string, method: string, seconds: number, error: unknown): void;
  keyUsed(type: TransformationType, provider: string, keyId: string): void;
  keyReported(provider: string, keyId: string): void;
  badKeyReported(provider: string, error: "empty" | "too_long"): void;
  keysKept(provider: string, count: number): void;
  /** The configuration with this hash is in use. */
  configured(hash: string): void;
  reloaded(isSuccess: boolean): void;
}

/** Counts nothing. */
export const noEncryptionMeter: EncryptionMeter = {
  transformed: () => {},
  keyMade: () => {},
  keyMissed: () => {},
  kmsAnswered: () => {},
  keyUsed: () => {},
  keyReported: () => {},
  badKeyReported: () => {},
  keysKept: () => {},
  configured: () => {},
  reloaded: () => {},
};
