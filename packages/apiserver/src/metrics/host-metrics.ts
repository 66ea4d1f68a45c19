/**
 * Metrics of parts that the host puts together before there is a server: the store's encryption, authorizers.
 * They stand in the same registry as the server's.
 */
import type { Meter } from "@quorate/metrics";
import { Registry } from "prom-client";
import { registryMeter } from "./registry-meter.ts";

/** The metrics of one process. */
export class HostMetrics {
  readonly registry: Registry = new Registry();
  readonly meter: Meter = registryMeter(this.registry);
}
