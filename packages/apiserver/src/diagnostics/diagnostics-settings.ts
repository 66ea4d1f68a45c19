/** What the API server tells operators about itself: plain data, the same in every serving process. */
import type { MetricsFilter } from "@quorate/metrics";

/** The settings of `/statusz`, `/flagz`, `/metrics`, `/debug` and `/logs`. */
export interface DiagnosticsSettings {
  /** Serves `/debug/pprof`, `/debug/flags` and `DELETE /metrics`; default true. */
  readonly isProfiling?: boolean;
  /** The directory that `/logs` serves; absent: there is no such path. */
  readonly logsDirectory?: string;
  /** The value of every flag, for `/flagz`. */
  readonly flags?: Readonly<Record<string, string>>;
  /** Absent: all metrics are served as they are. */
  readonly metricsFilter?: MetricsFilter;
  /** Wall time at which the member started; absent: when this server did. */
  readonly startedAtMs?: number;
}

/** The two sets of metrics: `/metrics` and `/metrics/slis`. */
export type MetricsSet = "metrics" | "slis";
