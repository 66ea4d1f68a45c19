/**
 * Sends spans to a collector by OTLP over gRPC, without TLS, in batches. While the collector is down, spans
 * beyond the buffer are dropped; requests never wait.
 */
import { type Log, messageOf, startTimer, type Timer } from "@quorate/base";
import type { Client } from "@quorate/config/grpc";
import { hostPort } from "@quorate/webhook";
import { exportRequest } from "./spans.ts";

/** A collector: a port, or a Unix socket. */
export type CollectorAddress =
  | { readonly host: string; readonly port: number }
  /** Begins with a zero byte where it is abstract. */
  | { readonly path: string };

const EXPORT = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
/** As kube-apiserver's exporter. */
const BATCH_SPANS = 512;
const SPANS_MAX = 2_048;
const PAUSE_MS = 5_000;
const CALL_MS = 10_000;
/** Bound: how long a stop waits for the last ones. */
const LAST_MS = 1_000;

/** One collector; connects with the first batch. */
export class SpanExporter {
  readonly #address: CollectorAddress;
  readonly #resource: Readonly<Record<string, string>>;
  readonly #log: Log;
  #spans: Buffer[] = [];
  #timer: Timer | undefined;
  #client: Client | undefined;
  #sending: Promise<void> | undefined;
  #isFailing = false;
  #isClosed = false;

  /** `resource`: attributes of the Resource, the same for all spans. */
  constructor(address: CollectorAddress, resource: Readonly<Record<string, string>>, log: Log) {
    this.#address = address;
    this.#resource = resource;
    this.#log = log;
  }

  add(spans: readonly Buffer[]): void {
    if (this.#spans.length + spans.length > SPANS_MAX) return;
    this.#spans.push(...spans);
    if (this.#spans.length >= BATCH_SPANS) void this.flush();
    else this.#timer ??= startTimer(PAUSE_MS, () => void this.flush(), false);
  }

  /** Resolves once all that was added has been sent, or could not be. */
  async flush(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    while (this.#sending !== undefined) await this.#sending;
    const spans = this.#spans;
    if (spans.length === 0) return;
    this.#spans = [];
    this.#sending = this.#send(spans).then(
      () => {
        if (this.#isFailing) this.#log("info", "traces are collected again");
        this.#isFailing = false;
      },
      (error: unknown) => {
        if (!this.#isFailing) this.#log("warn", "traces can't be sent", { error: messageOf(error) });
        this.#isFailing = true;
      },
    );
    await this.#sending;
    this.#sending = undefined;
  }

  /** Flushes the remaining spans. */
  async close(): Promise<void> {
    await Promise.race([this.flush(), new Promise<void>((resolve) => startTimer(LAST_MS, resolve))]);
    this.#isClosed = true;
    this.#client?.close();
  }

  async #send(spans: readonly Buffer[]): Promise<void> {
    const { connectGrpc, connectToPlugin } = await import("@quorate/config/grpc");
    if (this.#isClosed) return;
    const at = this.#address;
    this.#client ??= "path" in at ? connectToPlugin(at.path) : connectGrpc(`dns:///${hostPort(at)}`);
    const encode = () => exportRequest(this.#resource, spans);
    const options = { deadline: Date.now() + CALL_MS };
    await new Promise((resolve, reject) => {
      this.#client!.makeUnaryRequest(EXPORT, encode, String, spans, options, (error) =>
        error ? reject(error) : resolve(null),
      );
    });
  }
}
