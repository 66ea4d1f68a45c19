/** The port through which encryption records kube-apiserver's metrics. */

/** Which way a value went. */
export type TransformationType = "from_storage" | "to_storage";

/** Takes counts and durations; never throws. */
export interface EncryptionMeter {
  /** A value was transformed, or could not be; `status` is gRPC's where a KMS was called. */
  transformed(
    resource: string,
    type: TransformationType,
    prefix: string,
    seconds: number,
    error: unknown,
  ): void;
  /** A data encryption key (DEK) was generated. */
  keyMade(seconds: number): void;
  /** A miss in the DEK cache. */
  keyMissed(): void;
  kmsResponded(provider: string, method: string, seconds: number, error: unknown): void;
  keyUsed(type: TransformationType, provider: string, keyId: string): void;
  keyReported(provider: string, keyId: string): void;
  badKeyReported(provider: string, error: "empty" | "too_long"): void;
  keysCached(provider: string, count: number): void;
  /** The configuration with this hash is in use. */
  configured(hash: string): void;
  reloaded(isSuccess: boolean): void;
}

/** Counts nothing. */
export const noEncryptionMeter: EncryptionMeter = {
  transformed: () => {},
  keyMade: () => {},
  keyMissed: () => {},
  kmsResponded: () => {},
  keyUsed: () => {},
  keyReported: () => {},
  badKeyReported: () => {},
  keysCached: () => {},
  configured: () => {},
  reloaded: () => {},
};
