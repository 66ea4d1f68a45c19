/**
 * Metrics of code that has no server at hand: CEL validation rules and the webhook client. They count for the
 * whole process, as in kube-apiserver, so servers that share a process serve the same values.
 */
import { Distribution, histogramSamples } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import { setCelTimer } from "@quorate/registry";
import { clientCounts } from "@quorate/webhook";

/** Prometheus' default buckets. */
const CEL_BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const compilation = new Distribution(CEL_BOUNDS);
const evaluation = new Distribution(CEL_BOUNDS);

/** Registers them, and begins to time CEL. */
export function addProcessWideMetrics(registry: MetricsRegistry): void {
  setCelTimer({ now: () => performance.now(), compilation, evaluation });
  const histogram = (name: string, help: string, of: Distribution) =>
    registry.collect({ name, help, type: "histogram" }, () => histogramSamples(name, {}, of));
  const counter = (name: string, help: string, of: "missingSan" | "insecureSha1") =>
    registry.collect({ name, help, type: "counter" }, () => [{ value: clientCounts()[of] }]);
  histogram(
    "apiserver_cel_compilation_duration_seconds",
    "Seconds to compile a validation rule of a CRD",
    compilation,
  );
  histogram(
    "apiserver_cel_evaluation_duration_seconds",
    "Seconds to evaluate the validation rules on a custom resource",
    evaluation,
  );
  counter(
    "apiserver_webhooks_x509_missing_san_total",
    "Webhook calls that failed because the server's certificate has no subject alternative name",
    "missingSan",
  );
  counter(
    "apiserver_webhooks_x509_insecure_sha1_total",
    "Webhook calls that failed because the server's certificate is signed with SHA-1",
    "insecureSha1",
  );
  registry.collect(
    {
      name: "rest_client_requests_total",
      help: "Requests to webhooks and OIDC issuers, by status code, method and host",
      type: "counter",
    },
    () => clientCounts().requests.map(({ count, ...labels }) => ({ labels, value: count })),
  );
}
