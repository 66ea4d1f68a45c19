/** Metrics of streaming connections to kubelets. */

import type { MeteredFamily, Tally } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";

/** Counts the WebSockets of exec, attach and port-forward. */
export class TunnelMetrics {
  readonly #webSockets: MeteredFamily<Tally>;

  constructor(registry: MetricsRegistry) {
    this.#webSockets = registry.counter(
      "apiserver_websocket_streaming_requests_total",
      "WebSockets of exec, attach and portforward, and whether kubelets speak with the client themselves",
    );
  }

  webSocket(subresource: string, isTranslated: boolean): void {
    const proxy_type = isTranslated ? "translated_at_apiserver" : "proxied_to_kubelet";
    this.#webSockets.child({ subresource, proxy_type }).value++;
  }
}
