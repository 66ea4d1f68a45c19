/** The reload metrics of a configuration file, with kube-apiserver's names. */
import type { Meter, MeteredFamily, MeterLabels } from "@quorate/metrics";

type Numbers = MeteredFamily<{ value: number }>;

/** Of one file. */
export class ConfigurationMetrics {
  readonly #serverHash: string;
  readonly #reloads: Numbers;
  readonly #reloadedAt: Numbers;
  readonly #info: Numbers;
  readonly #labels: MeterLabels;
  #hash: string | undefined;

  /**
   * `what`: as in `apiserver_<what>_config_controller_automatic_reloads_total`; `labels` tell several files
   * of one name apart.
   */
  constructor(meter: Meter, what: string, serverHash: string, labels: MeterLabels = {}) {
    this.#labels = labels;
    const prefix = `apiserver_${what}_config_controller`;
    this.#serverHash = serverHash;
    this.#reloads = meter.counter(
      `${prefix}_automatic_reloads_total`,
      `Total number of reload successes and failures of ${what} configuration.`,
    );
    this.#reloadedAt = meter.gauge(
      `${prefix}_automatic_reload_last_timestamp_seconds`,
      `Timestamp of the last successful or failed automatic reload of ${what} configuration.`,
      "max",
    );
    this.#info = meter.gauge(
      `${prefix}_last_config_info`,
      `Information about the last applied ${what} configuration with hash as label.`,
      "max",
    );
  }

  /** The file with this hash is in use. */
  configured(hash: string): void {
    const labels = { ...this.#labels, apiserver_id_hash: this.#serverHash };
    if (this.#hash !== hash) {
      // The series of other files with this name stay.
      if (Object.keys(this.#labels).length === 0) this.#info.reset?.();
      else if (this.#hash !== undefined) this.#info.child({ ...labels, hash: this.#hash }).value = 0;
    }
    this.#hash = hash;
    this.#info.child({ ...labels, hash }).value = 1;
  }

  /** Counts a successful or failed reload. */
  reloaded(isSuccess: boolean): void {
    const status = isSuccess ? "success" : "failure";
    const labels = { status, ...this.#labels, apiserver_id_hash: this.#serverHash };
    this.#reloads.child(labels).value++;
    this.#reloadedAt.child(labels).value = Date.now() / 1000;
  }
}
