/** The dependencies of the encryption providers. */
import type { Clock, Log } from "@quorate/base";
import type { EncryptionMeter } from "./encryption-meter.ts";

/** The ports, and a callback for KMS plugins. */
export interface EncryptionDependencies {
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: EncryptionMeter;
  /** Called when a plugin has decrypted a DEK source that it failed to decrypt before. */
  readonly recovered: () => void;
}
