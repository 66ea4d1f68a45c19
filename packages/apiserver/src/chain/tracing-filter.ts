/**
 * OpenTelemetry tracing: reports the stages of sampled requests to the tracer, and propagates the trace
 * context to backends. Runs after authentication, since only administrators and monitoring may force sampling
 * by header. Installed only if tracing is configured.
 */
import { SUPERUSER_GROUP } from "@quorate/auth";
import type { Exchange } from "../exchange.ts";
import { isLongRunning } from "../request/request-info.ts";
import { type RecordDependencies, recordOf } from "../timing/request-record.ts";
import { type RequestTracer, traceparentOf } from "../timing/request-tracer.ts";
import type { Filter } from "./filter.ts";

const MONITORING_GROUP = "system:monitoring";

/** Lets the tracer sample every request. */
export class TracingFilter implements Filter {
  readonly #tracer: RequestTracer;
  readonly #dependencies: RecordDependencies;

  constructor(tracer: RequestTracer, dependencies: RecordDependencies) {
    this.#tracer = tracer;
    this.#dependencies = dependencies;
  }

  apply(exchange: Exchange): void {
    const { traceparent } = exchange.headers;
    const isTrusted = exchange.user!.groups.some(
      (group) => group === SUPERUSER_GROUP || group === MONITORING_GROUP,
    );
    const trace = this.#tracer.begin(traceparent as string | undefined, isTrusted);
    if (trace === undefined) return;
    exchange.timing.trace = trace;
    exchange.headers["traceparent"] = traceparentOf(trace);
  }

  finish(exchange: Exchange): void {
    const { trace } = exchange.timing;
    if (trace === undefined) return;
    const dependencies = { ...this.#dependencies, isLongRunning: isLongRunning(exchange.info) };
    this.#tracer.ended(spanName(exchange), recordOf(exchange, exchange.timing.settle(), dependencies), trace);
  }
}

/** `GET /api/v1/namespaces/{:namespace}/pods/{:name}`, as kube-apiserver names spans. */
function spanName({ method, info }: Exchange): string {
  if (!info.isResource) return method;
  const { apiPrefix, group, version, namespace, resource, name, subresource } = info;
  const parts = [
    ...[apiPrefix, group, version],
    ...(namespace === "" ? [] : ["namespaces", "{:namespace}"]),
    ...[resource, name === "" ? "" : "{:name}", subresource],
  ];
  return `${method} /${parts.filter((part) => part !== "").join("/")}`;
}
