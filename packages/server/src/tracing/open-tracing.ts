/** Traces of a server's requests, for an OpenTelemetry collector. */
import type { RequestTracer } from "@quorate/apiserver";
import type { Log } from "@quorate/base";
import { type CollectorAddress, SpanExporter } from "./span-exporter.ts";
import { SpanSampler } from "./span-sampler.ts";
import { spansOf } from "./spans.ts";

/** What --tracing-config-file says. */
export interface TracingSettings {
  readonly collector: CollectorAddress;
  /** The sampling rate of requests without a sampling decision. */
  readonly samplesPerMillion: number;
}

/** A running tracer. */
export interface RunningTracer extends RequestTracer {
  /** Flushes the remaining spans. */
  close(): Promise<void>;
}

/** `serverId` identifies this server in the spans. */
export function openTracing(settings: TracingSettings, serverId: string, log: Log): RunningTracer {
  const sampler = new SpanSampler(settings.samplesPerMillion);
  const resource = { "service.name": "apiserver", "service.instance.id": serverId };
  const exporter = new SpanExporter(settings.collector, resource, log);
  return {
    begin: (traceparent, isTrusted) => sampler.begin(traceparent, isTrusted),
    ended: (name, record, trace) => exporter.add(spansOf(name, record, trace)),
    close: () => exporter.close(),
  };
}
