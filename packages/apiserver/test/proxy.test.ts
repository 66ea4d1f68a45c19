import { once } from "node:events";
import { createServer as createPlain, type IncomingMessage } from "node:http";
import { constants, createSecureServer, type ServerHttp2Stream } from "node:http2";
import { createServer as createSecure, request as secureRequest } from "node:https";
import { type AddressInfo, connect, type Server, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { mock } from "node:test";
import { connect as connectSecure } from "node:tls";
import { SystemClock } from "@quorate/base";
import { builtinSchema } from "@quorate/kinds";
import anyTest, { type TestFn } from "ava";
import { WebSocket, WebSocketServer } from "ws";
import { SecureListener } from "../src/connection/secure-listener.ts";
import { Exchange } from "../src/exchange.ts";
import { DEFAULT_LIMITS } from "../src/limits.ts";
import { Backend } from "../src/proxy/backend.ts";
import { forward } from "../src/proxy/forward.ts";
import { HALF_CLOSED_MS } from "../src/proxy/join-connections.ts";
import { readResponse } from "../src/proxy/read-response.ts";
import { sendStatus } from "../src/response/send-status.ts";
import { ApiClient, responseOf } from "./support/api-client.ts";
import { type Issued, issueCa, issueCertificate } from "./support/certificates.ts";

type Protocol = "plain" | "https" | "h2";
type Handler = (request: IncomingMessage, response: import("node:http").ServerResponse) => void;

interface Context {
  readonly ca: Issued;
  readonly identity: Issued;
}

const test = anyTest as TestFn<Context>;
const GET = { method: "GET", path: "/", headers: { host: "a" }, hasBody: false };
const UPGRADE = { connection: "Upgrade", upgrade: "websocket" };

test.before(async (t) => {
  const ca = await issueCa("proxy-test");
  t.context = { ca, identity: await issueCertificate(ca, "CN=proxy") };
});

function serverOf(protocol: Protocol, { identity }: Context, handler: Handler): Server {
  const { cert, key } = identity;
  if (protocol === "plain") return createPlain(handler);
  if (protocol === "https") return createSecure({ cert, key }, handler);
  return createSecureServer({ cert, key, allowHTTP1: true }, handler as never);
}

interface Proxied {
  readonly url: string;
  readonly server: Server;
  readonly backend: Backend;
  readonly client: ApiClient;
  /** The last request. */
  readonly last: () => Exchange;
}

/** A server that answers by `handler`, behind a proxy. */
async function proxied(
  t: { context: Context; teardown(end: () => void): void },
  protocol: Protocol,
  handler: Handler,
): Promise<Proxied> {
  const { ca, identity } = t.context;
  const server = serverOf(protocol, t.context, handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const tls = { ca: ca.cert };
  const backend = new Backend({ host: "127.0.0.1", port, ...(protocol !== "plain" && { tls }) });
  let last: Exchange;
  const door = new SecureListener({ ...identity, clientCa: ca.cert }, DEFAULT_LIMITS, (request) => {
    const exchange = new Exchange(request, new SystemClock());
    exchange.auditId = "audited";
    exchange.deadlineAt = 60_000;
    last = exchange;
    forward(exchange, backend, { path: request.url }).catch((error) =>
      sendStatus(exchange, error, builtinSchema()),
    );
  });
  const url = `https://127.0.0.1:${await door.listen("127.0.0.1", 0)}`;
  const client = new ApiClient(url, ca.cert);
  t.teardown(() => {
    client.close();
    backend.close();
    void door.stopAccepting();
    door.destroyAll();
    server.close();
  });
  return { url, server, backend, client, last: () => last };
}

for (const protocol of ["plain", "https", "h2"] as const) {
  test(`bodies and headers go through, to a server that speaks ${protocol}`, async (t) => {
    let seen: IncomingMessage["headers"] = {};
    const { client, server } = await proxied(t, protocol, (request, response) => {
      seen = request.headers;
      response.writeHead(201, { "x-path": request.url!, "cache-control": "max-age=5" });
      request.pipe(response);
    });
    let connections = 0;
    server.on(protocol === "plain" ? "connection" : "secureConnection", () => connections++);
    const body = Buffer.alloc(3_000_000, "0123456789abcdefghijk");
    for (const method of ["POST", "PUT"]) {
      const answer = await client.request(method, "/a%2Fb/?q=%20", body, {
        authorization: "Bearer secret",
        "impersonate-user": "jane",
        "x-remote-user": "root",
        "x-own": Buffer.from("müller").toString("latin1"),
      });
      t.is(answer.status, 201);
      t.true(answer.bytes.equals(body));
      t.is(answer.headers["x-path"], "/a%2Fb/?q=%20");
      t.is(answer.headers["cache-control"], "no-cache, private, max-age=5");
      t.is(answer.headers["keep-alive"], undefined);
    }
    t.is(Buffer.from(String(seen["x-own"]), "latin1").toString(), "müller");
    t.like(seen, { "x-forwarded-for": "127.0.0.1", "audit-id": "audited" });
    for (const name of ["authorization", "impersonate-user", "x-remote-user"]) t.is(seen[name], undefined);
    t.is(connections, 1);
  });

  test(`who does not read holds back ${protocol}, and who leaves frees it`, async (t) => {
    const chunk = Buffer.alloc(64 * 1024);
    let sent = 0;
    const left = Promise.withResolvers<void>();
    const { client } = await proxied(t, protocol, (request, response) => {
      if (request.url !== "/endless") {
        response.end("ok");
        return;
      }
      const write = (): void => {
        while (!response.destroyed && response.write(chunk)) sent += chunk.length;
      };
      response.on("drain", write);
      response.on("close", () => left.resolve());
      write();
    });
    const stream = client.open("GET", "/endless");
    await once(stream, "response");
    for (let i = 0; i < 20; i++) t.is((await client.get("/")).text, "ok");
    t.true(sent < 16_000_000, `${sent} bytes were sent to nobody`);
    stream.close();
    await left.promise;
  });

  test(`long headers of ${protocol} go through`, async (t) => {
    const { client } = await proxied(t, protocol, (_request, response) => {
      response.writeHead(200, { "x-long": "a".repeat(50_000) }).end();
    });
    t.is(String((await client.get("/")).headers["x-long"]).length, 50_000);
  });

  test(`a response of ${protocol} that breaks does not look complete`, async (t) => {
    const { client, server } = await proxied(t, protocol, (_request, response) => {
      response.writeHead(200);
      response.write("half", () => connection.destroy());
    });
    let connection: Socket;
    server.on("connection", (socket) => {
      connection = socket;
    });
    const stream = client.open("GET", "/");
    await t.throwsAsync(responseOf(stream));
  });

  test(`a backend of ${protocol} that is evicted while it dials still serves, and then closes`, async (t) => {
    const { backend, server } = await proxied(t, protocol, (_request, response) => response.end("ok"));
    const closed = once(server, "connection").then(([socket]) => once(socket, "close"));
    const opening = backend.open(GET);
    backend.retire();
    t.is(await text((await (await opening).response).body), "ok");
    await closed;
  });
}

test("a response of HTTP/1.0 may end with its connection", async (t) => {
  const { client, server } = await proxied(t, "plain", () => {});
  server.removeAllListeners("connection");
  server.on("connection", (socket) => socket.end("HTTP/1.0 200 OK\r\nServer: old\r\n\r\nhello"));
  t.like(await client.get("/"), { status: 200, text: "hello" });
});

test("a response may come while the request is still being sent", async (t) => {
  const { client } = await proxied(t, "h2", (request, response) => {
    response.writeHead(200);
    request.on("data", (chunk: Buffer) => response.write(`<${chunk}>`));
    request.on("end", () => response.end());
  });
  const stream = client.session.request({ ":method": "POST", ":path": "/" });
  for (const word of ["one", "two"]) {
    stream.write(word);
    const [chunk] = (await once(stream, "data")) as [Buffer];
    t.is(chunk.toString(), `<${word}>`);
  }
  stream.end();
  await once(stream, "end");
});

test("a server that rejects a body early is heard", async (t) => {
  const { client } = await proxied(t, "https", (_request, response) => {
    response.writeHead(413, { connection: "close" });
    response.end("too much");
  });
  const stream = client.session.request({ ":method": "POST", ":path": "/" });
  stream.write("begin");
  t.like(await responseOf(stream), { status: 413, text: "too much" });
});

test("a server that is away is a 503 that says why", async (t) => {
  const { client, server } = await proxied(t, "plain", () => {});
  server.close();
  const { status, json } = await client.get("/");
  t.is(status, 503);
  t.like(json, { reason: "ServiceUnavailable" });
  t.regex(json.message, /^error trying to reach service: .*ECONNREFUSED/);
});

test("a kept connection that the server has closed costs no request", async (t) => {
  const { client, server } = await proxied(t, "https", (_request, response) => response.end("ok"));
  for (let i = 0; i < 5; i++) {
    t.is((await client.get("/")).text, "ok");
    (server as ReturnType<typeof createPlain>).closeIdleConnections();
  }
});

test("a GET is retried once if its pooled connection closes under it; a POST is not", async (t) => {
  const used = new WeakSet<Socket>();
  const { client, backend } = await proxied(t, "https", ({ socket }, response) => {
    if (used.has(socket)) socket.destroy();
    else response.end("ok");
    used.add(socket);
  });
  for (let i = 0; i < 2; i++) {
    t.is((await client.get("/")).text, "ok");
    t.is(String((await readResponse(backend, GET, { limitMs: 30_000, bytesMax: 10 })).bytes), "ok");
  }
  t.is((await client.post("/", {})).status, 503);
});

test("WebSockets go through", async (t) => {
  const { url, server, last } = await proxied(t, "https", (_request, response) => {
    response.writeHead(403);
    response.end("no sockets here");
  });
  const sockets = new WebSocketServer({ noServer: true });
  server.on("upgrade", (request: IncomingMessage, socket, head) => {
    sockets.handleUpgrade(request, socket, head, (one) => {
      one.send(`hello ${request.headers["sec-websocket-protocol"]}`);
      one.on("message", (data) => one.send(data));
    });
  });
  const token = "base64url.bearer.authorization.k8s.io.c2VjcmV0";
  const client = new WebSocket(url.replace("https", "wss"), [token, "v5"], { ca: t.context.ca.cert });
  const [greeting] = await once(client, "message");
  t.is(String(greeting), "hello v5");
  t.is(last().deadlineAt, Number.POSITIVE_INFINITY);
  const large = Buffer.alloc(2_000_000, "x");
  client.send(large);
  const [echo] = await once(client, "message");
  t.true(large.equals(echo));
  client.close();
  await once(client, "close");
  server.removeAllListeners("upgrade");
  const refused = secureRequest(url, {
    ca: t.context.ca.cert,
    headers: { connection: "upgrade", upgrade: "websocket" },
  }).end();
  const [answer] = (await once(refused, "response")) as [IncomingMessage];
  t.is(answer.statusCode, 403);
  t.is(await text(answer), "no sockets here");
});

test("either side of a switched connection may end first and still read", async (t) => {
  const { url, server } = await proxied(t, "plain", () => {});
  server.on("upgrade", (_request, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\r\nUpgrade: SPDY/3.1\r\nConnection: Upgrade\r\n\r\nhi");
    let heard = "";
    socket.on("data", (chunk: Buffer) => {
      heard += chunk;
    });
    socket.on("end", () => socket.end(`; heard ${heard}`));
  });
  const { port } = new URL(url);
  const ca = t.context.ca.cert;
  const socket = connectSecure({ host: "127.0.0.1", port: Number(port), ca });
  socket.allowHalfOpen = true;
  socket.end("POST / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\nlast words");
  const heard = await text(socket);
  t.true(heard.startsWith("HTTP/1.1 101 Switching Protocols\r\nUpgrade: SPDY/3.1\r\n"), heard);
  t.true(heard.endsWith("\r\n\r\nhi; heard last words"), heard);
});

test("a server may be reached by another way than TCP from here", async (t) => {
  const { client, server, backend } = await proxied(t, "plain", (_request, response) => response.end("ok"));
  t.is((await client.get("/")).text, "ok");
  const tunnelled = new Backend({
    host: "nowhere.invalid",
    port: 1,
    // A stream that is no socket.
    connect: async () => {
      const socket = connect(backend.address.port, "127.0.0.1");
      return Duplex.from({ readable: socket, writable: socket });
    },
  });
  const call = await tunnelled.open(GET);
  t.is(await text((await call.response).body), "ok");
  tunnelled.close();
  t.true(server.listening);
});

test("a response over HTTP/2 that has come whole before anybody reads it is read whole", async (t) => {
  const { backend } = await proxied(t, "h2", (_request, response) => response.end("all of it"));
  const ask = async () => {
    const call = await backend.open(GET);
    return call.response;
  };
  const first = await ask();
  // On one connection, later answers come behind the end of the first.
  for (let i = 0; i < 2; i++) (await ask()).body.resume();
  t.is(await text(first.body), "all of it");
  t.true(first.isWhole());
});

test("a response over HTTP/2 that has come whole outlives its connection", async (t) => {
  const sent = Buffer.alloc(250_000, "0123456789");
  const { server, backend } = await proxied(t, "h2", (_request, response) => response.end(sent));
  server.on("stream", (stream: ServerHttp2Stream) => {
    const { session } = stream;
    stream.on("close", () => session!.ping(() => session!.destroy()));
  });
  const closed = Promise.withResolvers<void>();
  const watched = new Backend({
    ...backend.address,
    connect: async () => connect(backend.address.port, "127.0.0.1").on("close", () => closed.resolve()),
  });
  const { body, isWhole } = await (await watched.open(GET)).response;
  await closed.promise;
  await new Promise(setImmediate);
  t.true(sent.equals(await buffer(body)));
  t.true(isWhole());
});

test("an upload that the client aborts does not look complete over HTTP/2", async (t) => {
  const { client, server } = await proxied(t, "h2", () => {});
  const upload = client.session.request({ ":method": "PUT", ":path": "/" }).on("error", () => {});
  upload.write("half");
  const [stream] = (await once(server, "stream")) as [ServerHttp2Stream];
  const ended = once(stream.resume(), "end").then(() => stream.rstCode);
  upload.destroy(new Error("gone"));
  t.is(await ended, constants.NGHTTP2_CANCEL);
});

test("the connection of a declined upgrade is closed, and its reset harms nothing", async (t) => {
  const { url, server } = await proxied(t, "plain", () => {});
  for (const isReset of [true, false]) {
    const refused = secureRequest(url, { ca: t.context.ca.cert, headers: UPGRADE }).end();
    const [, socket] = (await once(server, "upgrade")) as [unknown, Socket];
    const ended = once(socket.resume(), isReset ? "close" : "end");
    socket.write("HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\nno");
    t.is(await text((await once(refused, "response"))[0]), "no");
    if (isReset) socket.resetAndDestroy();
    await ended;
    socket.destroy();
  }
});

test("an upgrade that the server never answers ends with the client's request", async (t) => {
  const { url, server, last } = await proxied(t, "plain", () => {});
  secureRequest(url, { ca: t.context.ca.cert, headers: UPGRADE })
    .on("error", () => {})
    .end();
  const [, socket] = (await once(server, "upgrade")) as [unknown, Socket];
  last().abort();
  await t.notThrowsAsync(once(socket.resume(), "end"));
  socket.destroy();
});

test.serial("an upgrade that the server never answers ends after the client has exited", async (t) => {
  const { url, server, last } = await proxied(t, "plain", () => {});
  const client = connectSecure({ host: "127.0.0.1", port: Number(new URL(url).port), ca: t.context.ca.cert });
  client.write("GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  const [, socket] = (await once(server, "upgrade")) as [unknown, Socket];
  mock.timers.enable({ apis: ["setTimeout"] });
  client.resume().end();
  await once(last().request.socket, "end");
  mock.timers.tick(HALF_CLOSED_MS);
  mock.timers.reset();
  t.is(await text(socket), "");
});

test.serial("a stop closes a switched connection without waiting for its server", async (t) => {
  const { url, server, last } = await proxied(t, "plain", () => {});
  const asked = secureRequest(url, { ca: t.context.ca.cert, headers: UPGRADE }).end();
  const [, socket] = (await once(server, "upgrade")) as [unknown, Socket];
  socket.write("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n");
  const [, client] = (await once(asked, "upgrade")) as [unknown, Socket];
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  last().endWell!();
  t.is(await text(client), "");
  // Only a closed socket resets what it is sent.
  const write = (error?: Error | null): void => void (error || setImmediate(() => socket.write("a", write)));
  write();
  t.regex((await once(socket, "error"))[0].code, /EPIPE|ECONNRESET/);
});

test("a stream over HTTP/1.1 may be ended by a stop while its backend still sends", async (t) => {
  const { url, last } = await proxied(t, "plain", (_request, response) => {
    response.write("first");
    more = (written) => response.write("more", written);
  });
  let more: (written: () => void) => void;
  const [answer] = await once(secureRequest(url, { ca: t.context.ca.cert }).end(), "response");
  // More than the connection takes at once, so that the response is still open when the backend's bytes come.
  last().sink.end(Buffer.alloc(8_000_000));
  await new Promise<void>((resolve) => more(resolve));
  t.is((await buffer(answer)).length, "first".length + 8_000_000);
});

test("a response over HTTP/2 that is reset after a GOAWAY does not look complete", async (t) => {
  const { client, server } = await proxied(t, "h2", (_request, response) => response.write("half"));
  const accepted = Promise.all([once(server, "connection"), once(server, "session")]);
  const stream = client.open("GET", "/");
  const broken = t.throwsAsync(responseOf(stream));
  await once(stream, "response");
  const [[socket], [session]] = await accepted;
  session.goaway();
  await once(session, "goaway");
  socket.resetAndDestroy();
  await broken;
});
