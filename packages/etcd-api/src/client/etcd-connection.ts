/**
 * One connection to one etcd endpoint. It opens with a Status call, which shows that the server is an etcd,
 * and of which cluster. It never reconnects: once it is lost its calls fail, its watches are closed, and a
 * new connection replaces it.
 */
import { isIP } from "node:net";
import nodeTls, { checkServerIdentity, type PeerCertificate } from "node:tls";
import { ChannelCredentials, Client, connectivityState, Metadata, type ServiceError } from "@grpc/grpc-js";
import type { Clock } from "@quorate/base";
import type { Encodable, MessageName } from "../codec/message-codec.ts";
import type { MessageTypes, StatusResponse } from "../generated/etcd-types.ts";
import { GRPC } from "../rpc/rpc-error.ts";
import { type ClientMethod, METHODS } from "./client-methods.ts";
import type { EndpointAddress } from "./endpoint-address.ts";
import { EtcdFailure, failureOf, type Outcome } from "./etcd-failure.ts";
import type { EtcdStream } from "./etcd-stream.ts";
import { isProgressTrusted, ProgressMark } from "./progress-mark.ts";
import { WatchSet } from "./watch-set.ts";

/** Client TLS settings for an etcd; values are PEM. */
export interface EtcdTls {
  /** The CA bundle that verifies the servers; default: the system's CAs. */
  readonly ca?: Buffer;
  /** The client certificate and its key, both or neither. */
  readonly cert?: Buffer;
  readonly key?: Buffer;
  /** Skip verification: connections are encrypted, but the server is not authenticated. */
  readonly insecureSkipVerify?: boolean;
}

/** TLS, timeouts and keep-alive of a connection. */
export interface ConnectionOptions {
  readonly clock: Clock;
  readonly tls: EtcdTls | undefined;
  readonly connectTimeoutMs: number;
  readonly keepAliveMs: number;
  readonly keepAliveTimeoutMs: number;
  /** A key that may be written to determine watch progress, if the store's notifications are unreliable. */
  readonly progressKey?: Uint8Array | undefined;
}

/** A call's timeout and abort signal. */
export interface CallBounds {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Bound: the timeout of a progress mark's write. */
const MARK_MS = 5_000;

/** The SNI name if the endpoint is an IP address. */
const NO_NAME = "localhost";
/** Compat: with this metadata etcd fails at once instead of waiting when it has no leader. */
const REQUIRE_LEADER = "hasleader";

/** One connection; `open` makes it. */
export class EtcdConnection {
  readonly endpoint: EndpointAddress;
  readonly watches: WatchSet;
  readonly #client: Client;
  readonly #options: ConnectionOptions;
  readonly #metadata = new Metadata();
  #hello: StatusResponse | undefined;
  #mark: ProgressMark | undefined;
  #onLost: ((failure: EtcdFailure) => void) | undefined;
  #isClosed = false;
  #respondedAt = Number.NEGATIVE_INFINITY;
  #revision = 0;

  private constructor(endpoint: EndpointAddress, options: ConnectionOptions) {
    this.endpoint = endpoint;
    this.#options = options;
    this.#metadata.set(REQUIRE_LEADER, "true");
    this.#client = new Client(endpoint.target, credentialsFor(endpoint, options.tls), {
      "grpc.max_receive_message_length": -1,
      "grpc.max_send_message_length": -1,
      "grpc.keepalive_time_ms": options.keepAliveMs,
      "grpc.keepalive_timeout_ms": options.keepAliveTimeoutMs,
      "grpc.use_local_subchannel_pool": 1,
      "grpc.service_config_disable_resolution": 1,
      "grpc.enable_channelz": 0,
      // As in Go, connections to this machine bypass any proxy.
      ...(isLoopback(endpoint.host) ? { "grpc.enable_http_proxy": 0 } : {}),
      ...(isIP(endpoint.host) ? { "grpc.ssl_target_name_override": NO_NAME } : {}),
    });
    this.watches = new WatchSet({
      open: () => this.stream(METHODS.watch),
      failed: (failure) => this.#lose(failure),
      clock: options.clock,
      endpoint: endpoint.text,
      mark: () => this.#mark,
    });
  }

  /** Connects and calls Status. Rejects with an EtcdFailure. */
  static async open(endpoint: EndpointAddress, options: ConnectionOptions): Promise<EtcdConnection> {
    const connection = new EtcdConnection(endpoint, options);
    try {
      const timeoutMs = options.connectTimeoutMs;
      connection.#hello = await connection.#unary(METHODS.status, {}, { timeoutMs }, new Metadata());
      const { progressKey: key } = options;
      if (key && !isProgressTrusted(connection.#hello.version)) {
        const put = { key, value: Buffer.alloc(0) };
        connection.#mark = new ProgressMark(key, () =>
          connection.unary(METHODS.put, put, { timeoutMs: MARK_MS }),
        );
      }
      connection.#watchChannel();
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  get clusterId(): bigint {
    return this.#hello?.header?.cluster_id ?? 0n;
  }

  /** The highest revision that the member has reported, in a response or on a stream. */
  get revision(): number {
    return this.#revision;
  }

  /** Whether the member knew a leader when we connected. */
  get hasLeader(): boolean {
    return (this.#hello?.leader ?? 0n) !== 0n;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** `run` is called once when the connection is lost; not on `close`. */
  onLost(run: (failure: EtcdFailure) => void): void {
    this.#onLost = run;
  }

  /** Makes a unary call. Rejects with an EtcdFailure, or with the signal's reason. */
  unary<Request extends MessageName, Response extends MessageName>(
    method: ClientMethod<Request, Response>,
    request: Encodable<Request>,
    bounds: CallBounds,
  ): Promise<MessageTypes[Response]> {
    return this.#unary(method, request, bounds, this.#metadata);
  }

  /** Opens a stream. Throws an EtcdFailure where the connection is closed. */
  stream<Request extends MessageName, Response extends MessageName>(
    method: ClientMethod<Request, Response>,
    options: { readonly timeoutMs?: number } = {},
  ): EtcdStream<Request, Response> {
    if (this.#isClosed) throw this.#givenUp("refused");
    const { path, request: encoder, response: decoder } = method;
    return this.#client.makeBidiStreamRequest(
      path,
      (message: Encodable<Request>) => encoder.encode(message),
      (bytes) => this.#noteRevision(decoder.decode(bytes)),
      this.#metadata,
      options.timeoutMs === undefined ? {} : { deadline: this.#deadline(options.timeoutMs) },
    );
  }

  /** Accepts no more calls and lets in-flight ones finish. Its watches close with `reason` or UNAVAILABLE. */
  close(reason?: Error): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.watches.close(reason ?? this.#givenUp("unknown"));
    this.#client.close();
  }

  #unary<Request extends MessageName, Response extends MessageName>(
    method: ClientMethod<Request, Response>,
    request: Encodable<Request>,
    { timeoutMs, signal }: CallBounds,
    metadata: Metadata,
  ): Promise<MessageTypes[Response]> {
    // Nothing was sent, so the caller may retry on the next connection.
    if (this.#isClosed) return Promise.reject(this.#givenUp("refused"));
    const { path, request: encoder, response: decoder } = method;
    const { clock } = this.#options;
    const askedAt = clock.now();
    return new Promise((resolve, reject) => {
      const call = this.#client.makeUnaryRequest(
        path,
        (message: Encodable<Request>) => encoder.encode(message),
        (bytes) => this.#noteRevision(decoder.decode(bytes)),
        request,
        metadata,
        { deadline: this.#deadline(timeoutMs) },
        (error: ServiceError | null, reply?: MessageTypes[Response]) => {
          signal?.removeEventListener("abort", abort);
          if (signal?.aborted) reject(signal.reason as Error);
          else if (error) reject(this.failure(error, askedAt));
          else {
            this.#respondedAt = clock.now();
            resolve(reply!);
          }
        },
      );
      const abort = (): void => call.cancel();
      signal?.addEventListener("abort", abort, { once: true });
    });
  }

  /**
   * Classifies a gRPC error of this connection. A call that timed out while others got responses does not
   * count against the endpoint.
   */
  failure({ code, details }: ServiceError, askedAt: number): EtcdFailure {
    const failure = failureOf(this.endpoint.text, code, details ?? "");
    if (code !== GRPC.DEADLINE_EXCEEDED || this.#respondedAt <= askedAt) return failure;
    return new EtcdFailure(failure.code, failure.message, failure.outcome, false);
  }

  #noteRevision<Message>(message: Message): Message {
    const revision = (message as { header?: { revision: number } }).header?.revision ?? 0;
    this.#revision = Math.max(this.#revision, revision);
    return message;
  }

  #givenUp(outcome: Outcome): EtcdFailure {
    return new EtcdFailure("UNAVAILABLE", "the connection was abandoned", outcome, true);
  }

  #deadline(timeoutMs: number): number {
    return this.#options.clock.wallMs() + Math.max(1, timeoutMs);
  }

  /** Safety: it is out of use before its watches are closed, since their owners restart them at once. */
  #lose(failure: EtcdFailure): void {
    if (this.#isClosed) return;
    this.#onLost?.(failure);
    this.close(failure);
  }

  #watchChannel(): void {
    const channel = this.#client.getChannel();
    const text = `the connection to the store was lost (${this.endpoint.text})`;
    const lost = (): void => this.#lose(new EtcdFailure("UNAVAILABLE", text, "unknown", true));
    if (channel.getConnectivityState(false) === connectivityState.READY) {
      channel.watchConnectivityState(connectivityState.READY, Number.POSITIVE_INFINITY, lost);
    } else {
      setImmediate(lost);
    }
  }
}

function isLoopback(host: string): boolean {
  return (
    host === "" || host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."))
  );
}

let systemCaBundle: Buffer | undefined;

/** Node's bundled CAs and the system's; null (only the bundled ones) if Node can't list them. */
function systemCas(): Buffer | null {
  const { getCACertificates: find } = nodeTls as {
    readonly getCACertificates?: (type: "default" | "system") => readonly string[];
  };
  if (find === undefined) return null;
  systemCaBundle ??= Buffer.from([...find("default"), ...find("system")].join("\n"));
  return systemCaBundle;
}

function credentialsFor(endpoint: EndpointAddress, tls: EtcdTls | undefined): ChannelCredentials {
  if (!endpoint.secure) return ChannelCredentials.createInsecure();
  const { host } = endpoint;
  const known = isIP(host) ? { checkServerIdentity: byAddress(host) } : {};
  const any = { rejectUnauthorized: false, checkServerIdentity: () => undefined };
  const verify = tls?.insecureSkipVerify ? any : known;
  const { ca, cert, key } = tls ?? {};
  if ((cert === undefined) !== (key === undefined))
    throw new Error("a certificate and its key need each other");
  if (!ca) return ChannelCredentials.createSsl(systemCas(), key, cert, verify);
  const context = nodeTls.createSecureContext({ ca, cert, key, allowPartialTrustChain: true });
  return ChannelCredentials.createFromSecureContext(context, verify);
}

/** SNI can't carry an IP address (RFC 6066): send NO_NAME, and verify the certificate against the address. */
function byAddress(host: string): (name: string, certificate: PeerCertificate) => Error | undefined {
  return (_name, certificate) => checkServerIdentity(host, certificate);
}
