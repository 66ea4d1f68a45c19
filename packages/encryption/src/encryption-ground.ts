/** What the providers of a configuration work with. */
import type { Clock, Log } from "@quorate/base";
import type { EncryptionMeter } from "./encryption-meter.ts";

/** Ports, and who wants to hear of plugins. */
export interface EncryptionGround {
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: EncryptionMeter;
  /** A plugin that did not answer does again. */
  readonly recovered: () => void;
}
