/**
 * The non-resource paths, as a koa application: routes set their response on `ctx` as usual in koa, and it is
 * sent through the request's exchange. The chain has already authenticated and authorized the request; what a
 * route throws goes back to it and becomes a Status.
 */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import Router from "@koa/router";
import { nodeHttp } from "@quorate/http2";
import { methodNotAllowed } from "@quorate/object";
import Koa, { type Next, type ParameterizedContext } from "koa";
import type { Exchange } from "../exchange.ts";
import { sendPageNotFound } from "../response/page-not-found.ts";

/** `ctx.state` of every route. */
export interface RouteState {
  /** For what koa does not know: the user, Kubernetes' content negotiation. */
  exchange: Exchange;
}

/** Where routes are added. */
export type Routes = Router<RouteState>;

/** `ctx` of a route without a type of its own. */
export type RouteContext = ParameterizedContext<RouteState>;

/** Compat: the routes that kube-apiserver also serves with a trailing slash, as its default roles allow. */
const TAKES_TRAILING_SLASH =
  /^(\/apis?(?:\/[^/]+){0,2}|\/version|\/openid\/v1\/jwks|\/\.well-known\/openid-configuration)\/+$/;

/** The request as koa reads it: our connections have no Node request objects. */
class RoutedRequest extends nodeHttp.IncomingMessage {
  readonly exchange: Exchange;
  /** What a route threw. */
  failure: unknown;

  constructor(exchange: Exchange) {
    super(exchange.request.socket);
    this.exchange = exchange;
    this.method = exchange.method;
    this.url = urlOf(exchange);
    this.headers = exchange.headers;
  }
}

/**
 * Safety: koa gets the path that was authorized, escaped so that its own URL parser finds nothing else in it,
 * and no query: routes read `exchange.query`.
 */
function urlOf({ path }: Exchange): string {
  return encodeURI(TAKES_TRAILING_SLASH.exec(path)?.[1] ?? path).replace(/[?#]/g, encodeURIComponent);
}

/** Serves all fixed routes. */
export class FixedRoutes {
  readonly #router: Routes = new Router<RouteState>({ sensitive: true, strict: true });
  readonly #handle: (request: IncomingMessage, response: ServerResponse) => Promise<void>;

  constructor(add: (router: Routes) => void) {
    add(this.#router);
    const app = new Koa<RouteState>();
    app.use(sendRouteResponse);
    app.use(this.#router.routes());
    app.use(rejectUnrouted);
    this.#handle = app.callback();
  }

  /** Rejects with what the route threw. */
  async serve(exchange: Exchange): Promise<void> {
    const request = new RoutedRequest(exchange);
    await this.#handle(request, new nodeHttp.ServerResponse(request));
    if (request.failure !== undefined) throw request.failure;
  }
}

/** Sends what the routes have left on `ctx`: bytes, a string, an object as JSON, or a status alone. */
async function sendRouteResponse(ctx: RouteContext, next: Next): Promise<void> {
  const { req } = ctx;
  if (!(req instanceof RoutedRequest)) throw new Error("fixed routes are served by their own requests");
  // Koa would write to Node's response, which leads nowhere here.
  ctx.respond = false;
  ctx.state.exchange = req.exchange;
  try {
    await next();
    send(req.exchange, ctx);
  } catch (error) {
    req.failure = error;
  }
}

function send(exchange: Exchange, { status, body, response }: RouteContext): void {
  const headers: OutgoingHttpHeaders = { ...response.headers };
  const type = String(headers["content-type"] ?? "");
  delete headers["content-type"];
  delete headers["content-length"];
  if (body === undefined || body === null) exchange.respondEmpty(status, headers);
  else exchange.respond(status, type, bytesOf(body), headers);
}

function bytesOf(body: unknown): Buffer {
  if (Buffer.isBuffer(body)) return body;
  return Buffer.from(typeof body === "string" ? body : JSON.stringify(body));
}

/** Called if no route has responded. */
function rejectUnrouted(ctx: RouteContext): void {
  if (ctx.matched.length > 0) throw methodNotAllowed();
  sendPageNotFound(ctx.state.exchange);
}
