/** `--max-connection-bytes-per-sec`: limits upgraded exec, attach, port-forward and proxy connections. */
import { isLongRunning } from "../request/request-info.ts";
import type { Filter } from "./filter.ts";

/** Watches are not limited, as in kube-apiserver. */
export function bandwidthFilter(bytesPerSecond: number): Filter {
  return {
    apply(exchange) {
      const { info } = exchange;
      if (isLongRunning(info) && info.verb !== "watch") exchange.tunnelBytesPerSecond = bytesPerSecond;
    },
  };
}
