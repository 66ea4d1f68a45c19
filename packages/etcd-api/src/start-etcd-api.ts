/**
 * Assembles the etcd API server of one member: the services over gRPC, the JSON gateway and the HTTP
 * endpoints.
 */

import type { Server as HttpServer, IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { ETCD_DEFAULTS } from "@quorate/base";
import {
  discardRestOfBody,
  isEnding,
  keepParsing,
  nodeHttp,
  noteHttp1Request,
  rejectClient,
} from "@quorate/http2";
import { bcryptPasswords } from "./auth/password-hash.ts";
import type { TokenOptions } from "./auth/token-provider.ts";
import { ClientListener, type ClientTls, type ConnectionTargets } from "./client-listener.ts";
import type { EtcdBackend } from "./etcd-backend.ts";
import { etcdServices } from "./etcd-services.ts";
import { GrpcServer, type SlowCalls } from "./grpc/grpc-server.ts";
import { type HttpAccess, handleAccessControl } from "./http/http-access.ts";
import type { HttpHandler, HttpRequest, HttpResponse } from "./http/http-exchange.ts";
import { JsonGateway } from "./http/json-gateway.ts";
import { PendingResponses } from "./http/pending-responses.ts";
import { EtcdMetrics, type FeatureGate } from "./monitoring/etcd-metrics.ts";
import { HealthEndpoints } from "./monitoring/health-endpoints.ts";
import type { CallInterceptor } from "./rpc/call-interceptor.ts";
import type { RpcMethod } from "./rpc/rpc-table.ts";

/** The settings of the etcd API; defaults are etcd's. */
export interface EtcdApiOptions {
  readonly backend: EtcdBackend;
  /** Addresses for clients. */
  readonly listenUrls: readonly string[];
  /**
   * Addresses for the gateway and the plain endpoints alone; where there are any, `listenUrls` serve gRPC
   * alone.
   */
  readonly listenHttpUrls?: readonly string[];
  /** Addresses for the plain endpoints only, without TLS. */
  readonly listenMetricsUrls?: readonly string[];
  readonly tls?: ClientTls;
  /** Called before each handshake: resolves with reloaded certificates if they changed. Never rejects. */
  readonly renewTls?: () => Promise<ClientTls | undefined>;
  /** The common name of a client's certificate is its user if it presents no token (--client-cert-auth). */
  readonly certificateNamesAreUsers?: boolean;
  /** Clients are served once it resolves; addresses are bound at once. Metrics do not wait. */
  readonly ready?: Promise<void>;
  readonly tokens?: TokenOptions;
  /** --bcrypt-cost */
  readonly bcryptCost?: number;
  /** --max-request-bytes; the provider of Kv has the same limit. */
  readonly maxRequestBytes?: number;
  readonly maxConcurrentStreams?: number;
  readonly electionTimeoutMs?: number;
  /** CORS and host whitelist; default: allow all. */
  readonly httpAccess?: HttpAccess;
  /** --metrics=extensive: latency histograms of all gRPC methods. */
  readonly extensiveMetrics?: boolean;
  /** Reported in the metrics. */
  readonly features?: readonly FeatureGate[];
  readonly slowCalls?: SlowCalls;
  /** Called when a TLS handshake fails. */
  readonly rejected?: (remote: string, error: Error) => void;
  /** Serve the JSON gateway. */
  readonly gateway?: boolean;
  readonly keepAliveIntervalMs?: number;
  readonly keepAliveTimeoutMs?: number;
}

/** A running etcd API server. */
export interface EtcdApi {
  /** As given, with the ports that were actually bound. */
  readonly urls: readonly string[];
  readonly metricsUrls: readonly string[];
  /** The text of /metrics. */
  metrics(): Promise<string>;
  /** In-flight calls get `graceMs` to finish. */
  close(graceMs?: number): Promise<void>;
}

const GRACE_MS = 500;
/** Added to the request limit, gives the size of watch fragments. */
const FRAGMENT_OVERHEAD = 512 * 1024;

/** Serves etcd's API for one member. Rejects, with nothing left open, where an address can't be bound. */
export async function startEtcdApi(options: EtcdApiOptions): Promise<EtcdApi> {
  const { backend } = options;
  const maxRequestBytes = options.maxRequestBytes ?? ETCD_DEFAULTS.requestBytesMax;
  const { methods, interceptor, watches, times } = etcdServices({
    ...options,
    fragmentBytes: maxRequestBytes + FRAGMENT_OVERHEAD,
    passwords: bcryptPasswords(options.bcryptCost),
    wallMs: Date.now,
  });
  const metrics: EtcdMetrics = new EtcdMetrics(backend, methods, {
    times,
    counts: () => ({ ...watches.counts, ...grpc.bytes, ...endpoints.counts, eventsSent: times.eventsSent }),
    isExtensive: options.extensiveMetrics ?? false,
    features: options.features ?? [],
  });
  const endpoints = new HealthEndpoints(backend, metrics);
  const httpAccess = options.httpAccess ?? { origins: ["*"], hosts: ["*"] };
  const gateway =
    options.gateway === false ? undefined : gatewayOf(methods, interceptor, metrics, maxRequestBytes);
  const httpUrls = options.listenHttpUrls ?? [];
  const withGateway = httpHandler(httpAccess, endpoints, gateway);
  const withoutGateway = httpHandler(httpAccess, endpoints, undefined);
  const serverOptions = {
    maxRequestBytes,
    slowCalls: options.slowCalls,
    maxConcurrentStreams: options.maxConcurrentStreams ?? 2 ** 31 - 1,
    keepAliveIntervalMs: options.keepAliveIntervalMs ?? ETCD_DEFAULTS.keepAliveIntervalMs,
    keepAliveTimeoutMs: options.keepAliveTimeoutMs ?? ETCD_DEFAULTS.keepAliveTimeoutMs,
  };
  const grpc = new GrpcServer(methods, interceptor, metrics, {
    ...serverOptions,
    http: httpUrls.length > 0 ? undefined : withGateway,
  });
  // HTTP/2 where no gRPC is served.
  const http2 = new GrpcServer([], interceptor, metrics, { ...serverOptions, http: withGateway });
  const plainHttp2 = new GrpcServer([], interceptor, metrics, { ...serverOptions, http: withoutGateway });
  const pending = new PendingResponses();
  const http = httpServer(withGateway, (request, response) => {
    const handler = gateway?.find(pathOf(request))?.handler;
    if (handler?.kind !== "stream" || handler.isFinite) pending.add(response);
  });
  const plain = httpServer(withoutGateway, (_request, response) => pending.add(response));
  const listeners: ClientListener[] = [];
  const close = async (graceMs = GRACE_MS) => {
    for (const listener of listeners) listener.stop();
    http.closeIdleConnections();
    plain.closeIdleConnections();
    const closing = [grpc, http2, plainHttp2].map((server) => server.close(graceMs));
    await Promise.all([...closing, pending.drain(graceMs)]);
    interceptor.close();
    for (const listener of listeners) listener.destroy();
  };
  try {
    const { tls, renewTls, ready, rejected } = options;
    const open = async (urls: readonly string[], targets: ConnectionTargets) => {
      // An address may be served with and without TLS.
      for (const own of Map.groupBy(urls, addressOf).values()) {
        listeners.push(await ClientListener.open(own, tls, { ...targets, renewTls }));
      }
    };
    await open(options.listenUrls, { grpc, http: httpUrls.length > 0 ? undefined : http, ready, rejected });
    await open(httpUrls, { grpc: http2, http, ready, rejected });
    await open(options.listenMetricsUrls ?? [], { grpc: plainHttp2, http: plain });
  } catch (error) {
    await close(0);
    throw error;
  }
  const urls = listeners.flatMap((listener) => listener.urls);
  return {
    urls: urls.slice(0, options.listenUrls.length),
    metricsUrls: urls.slice(options.listenUrls.length + (options.listenHttpUrls?.length ?? 0)),
    metrics: () => metrics.text(),
    close,
  };
}

let untold = 0;

/** What two URLs of one address share; port 0 is another one each time. */
function addressOf(url: string): string {
  const parsed = URL.parse(url);
  if (!parsed) return url;
  const { host, port, pathname } = parsed;
  return port === "0" ? `${host}#${untold++}` : `${host}${pathname}`;
}

function gatewayOf(
  methods: readonly RpcMethod[],
  interceptor: CallInterceptor,
  metrics: EtcdMetrics,
  maxRequestBytes: number,
) {
  // Base64 takes a third more.
  return new JsonGateway(
    methods,
    interceptor,
    metrics,
    Math.ceil((maxRequestBytes * 4) / 3) + FRAGMENT_OVERHEAD,
  );
}

/** Handles requests that are not gRPC: the HTTP endpoints, and the gateway if it is enabled. */
function httpHandler(
  access: HttpAccess,
  endpoints: HealthEndpoints,
  gateway: JsonGateway | undefined,
): HttpHandler {
  const serve = async (request: HttpRequest, response: HttpResponse) => {
    if (handleAccessControl(access, request, response)) return;
    const method = gateway?.find(pathOf(request));
    if (gateway && method) await gateway.serve(method, request, response);
    else if (!(await endpoints.serve(request, response))) {
      response.writeHead(404, { "content-type": "text/plain; charset=utf-8" });
      response.end("404 page not found\n");
    }
  };
  return (request, response) => {
    serve(request, response).catch(() => response.destroy());
  };
}

function pathOf(request: HttpRequest): string {
  return (request.url ?? "/").split("?")[0]!;
}

function httpServer(
  handler: HttpHandler,
  begun: (request: IncomingMessage, response: ServerResponse) => void,
): HttpServer {
  const server = nodeHttp.createServer({ requestTimeout: 0 }, (request, response) => {
    if (isEnding(request.socket)) return;
    noteHttp1Request(request.socket);
    keepParsing(request.socket);
    if (!request.complete && request.method === "POST") discardRestOfBody(request, response);
    begun(request, response);
    handler(request, response);
  });
  server.on("clientError", (error: Error & { code?: string }, socket: Socket) => {
    // Compat: like etcd, send no response to an unknown protocol.
    if (error.code === "HPE_INVALID_METHOD") socket.destroy();
    else rejectClient(error, socket);
  });
  return server;
}
