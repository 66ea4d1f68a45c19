/**
 * Sends spans to a collector by OTLP over gRPC, without TLS, in batches. While the collector is down, spans
 * beyond the buffer are dropped; requests never wait.
 */
import { type ClientHttp2Session, connect } from "node:http2";
import { connect as connectSocket } from "node:net";
import type { Log } from "@quorate/base";
import { guardStream, messageOf, startTimer, type Timer } from "@quorate/base";
import { lengthField } from "./protobuf.ts";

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
const PREFIX_BYTES = 5;

/** One collector; connects with the first batch. */
export class SpanExporter {
  readonly #address: CollectorAddress;
  readonly #resource: Buffer;
  readonly #log: Log;
  #spans: Buffer[] = [];
  #timer: Timer | undefined;
  #session: ClientHttp2Session | undefined;
  #sending: Promise<void> | undefined;
  #isFailing = false;

  /** `resource`: fields of the message Resource, the same for all spans. */
  constructor(address: CollectorAddress, resource: readonly Buffer[], log: Log) {
    this.#address = address;
    this.#resource = lengthField(1, resource);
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
    this.#session?.destroy();
  }

  #send(spans: readonly Buffer[]): Promise<void> {
    const scope = lengthField(1, lengthField(1, "quorate"));
    const ofScope = lengthField(2, [scope, ...spans.map((span) => lengthField(2, span))]);
    const message = lengthField(1, [this.#resource, ofScope]);
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(message.length, 1);
    return new Promise((resolve, reject) => {
      const stream = this.#connected().request({
        ":method": "POST",
        ":path": EXPORT,
        te: "trailers",
        "content-type": "application/grpc",
      });
      let status: unknown;
      let text: unknown;
      const hear = (headers: Record<string, unknown>) => {
        status ??= headers["grpc-status"];
        text ??= headers["grpc-message"];
      };
      stream.setTimeout(CALL_MS, () => stream.destroy(new Error("the collector does not answer")));
      guardStream(stream).on("response", hear);
      stream.on("trailers", hear);
      stream.on("error", reject);
      stream.on("close", () => {
        if (status === "0") resolve();
        else reject(new Error(`the collector refuses them: code ${status ?? "none"} ${text ?? ""}`.trim()));
      });
      stream.resume();
      stream.end(Buffer.concat([prefix, message]));
    });
  }

  #connected(): ClientHttp2Session {
    const address = this.#address;
    if (this.#session === undefined || this.#session.destroyed || this.#session.closed) {
      const host = "path" in address ? "localhost" : address.host;
      const at = host.includes(":") ? `[${host}]` : host;
      this.#session = connect(`http://${at}`, { createConnection: () => connectSocket(address) });
      // Its streams get the error too.
      this.#session.on("error", () => {});
      this.#session.unref();
    }
    return this.#session;
  }
}
