import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { type PeerCertificate, rootCertificates } from "node:tls";
import { gzipSync } from "node:zlib";
import { CodedError } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import { callWebhook } from "../src/call-webhook.ts";
import { findProxy } from "../src/http/find-proxy.ts";
import { retryPauseMs } from "../src/retry-pause.ts";
import { checkSubjectAltNames } from "../src/server-identity.ts";
import { WebhookClient } from "../src/webhook-client.ts";

interface Peer {
  readonly client: WebhookClient;
  readonly server: Server;
  readonly sockets: Socket[];
}

/** A server that answers each request with the pieces that `answer` gives, as they are. */
async function peer(t: ExecutionContext, answer: (socket: Socket, request: string) => void): Promise<Peer> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on("data", (data) => answer(socket, data.toString()));
    socket.on("error", () => undefined);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = new WebhookClient({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/x` });
  t.teardown(() => {
    client.close();
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { client, server, sockets };
}

const head = "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\n";
const ask = ({ client }: Peer, timeoutMs = 10_000) => client.exchange("{}", { timeoutMs });

test("responses are read however they are sent, and the connection is kept where it can be", async (t) => {
  const answers = [
    [`${head}content-length: 2\r\n\r\n{}`],
    ["HTTP/1.1 100 Continue\r\n\r\n", head, "Content-Length: 2\r\n\r\n{", "}"],
    [`${head}transfer-encoding: chunked\r\n\r\n1\r\n{\r`, "\n1;x=y\r\n}\r\n0\r\nTrailer: 1\r\n\r\n"],
    [`${head}connection: close\r\ncontent-length: 2\r\n\r\n{}`],
    [`${head}\r\n{}`, ""],
  ];
  const given = await peer(t, (socket) => {
    const pieces = answers.shift()!;
    const next = (): void => {
      const piece = pieces.shift();
      if (piece === "") socket.end();
      else if (piece !== undefined) socket.write(piece, () => setImmediate(next));
    };
    next();
  });
  while (answers.length > 0) {
    const { status, body } = await ask(given);
    t.deepEqual([status, body.toString()], [200, "{}"]);
  }
  t.is(given.sockets.length, 2, "one is kept for four requests, and closed by its server's wish");
});

test("a connection is not reused while chunks of its last request are unsent", async (t) => {
  const given = await peer(t, (socket, request) => {
    if (request.includes("POST")) socket.write(`${head}content-length: 2\r\n\r\n{}`);
  });
  t.is((await given.client.exchange(Array(10_000).fill(" "), { timeoutMs: 10_000 })).status, 200);
  t.is((await ask(given)).status, 200);
  t.is(given.sockets.length, 2);
});

test("a kept connection that its server has closed costs no request", async (t) => {
  const given = await peer(t, (socket) => socket.write(`${head}content-length: 2\r\n\r\n{}`));
  await ask(given);
  given.sockets[0]!.destroy();
  t.is((await ask(given)).status, 200);
  t.is(given.sockets.length, 2);
});

test("what is no response is said, and its connection is gone", async (t) => {
  const cases: [answer: string, told: RegExp][] = [
    ["SSH-2.0-OpenSSH\r\n", /^malformed HTTP response "SSH-2.0-OpenSSH"$/],
    [`${head}content-length: -1\r\n\r\n`, /^bad Content-Length "-1"$/],
    [`${head}content-length: 99999999\r\n\r\n`, /^the response is larger than \d+ bytes$/],
    [`${head}transfer-encoding: chunked\r\n\r\nzz\r\n`, /^malformed chunked encoding$/],
    [`${head}content-length: 5\r\n\r\n{}`, /^unexpected EOF$/],
    ["", /^EOF$/],
  ];
  for (const [answer, told] of cases) {
    const given = await peer(t, (socket) => {
      socket.write(answer);
      socket.end();
    });
    await t.throwsAsync(() => ask(given), { message: told });
    t.is(given.client.connections, 0);
  }
});

test("a server without TLS, and an error without a content type, are reported as by Go", async (t) => {
  const { client } = await peer(t, (socket) => socket.end("HTTP/1.1 500 Error\r\n\r\nboom"));
  await t.throwsAsync(callWebhook(client, "{}", 10_000), { message: /^an error on the server \("boom"\)/ });
  const secure = new WebhookClient({ url: client.origin.replace("http", "https"), ca: rootCertificates[0] });
  t.teardown(() => secure.close());
  await t.throwsAsync(callWebhook(secure, "{}", 10_000), { message: /gave HTTP response to HTTPS client$/ });
});

test("a certificate for other names is refused with Go's message", (t) => {
  const check = (host: string, subjectaltname: string) =>
    checkSubjectAltNames(host, { subjectaltname } as PeerCertificate)?.message;
  const names = "DNS:a.svc, IP Address:10.0.0.1, DNS:b.svc";
  t.is(check("b.svc", names), undefined);
  t.is(check("c.svc", names), "certificate is valid for a.svc, b.svc, not c.svc");
  t.is(check("10.0.0.2", names), "certificate is valid for 10.0.0.1, not 10.0.0.2");
  t.regex(check("10.0.0.2", "IP Address:FD00:0:0:0:0:0:0:1")!, /valid for fd00::1, not/);
  t.regex(check("10.0.0.2", "DNS:a.svc")!, /^cannot validate certificate for 10.0.0.2 .* any IP SANs$/);
  t.regex(check("c.svc", "IP Address:10.0.0.1")!, /^certificate is not valid for any names, .* c.svc$/);
});

test("an exchange ends with its time, and so does its connection", async (t) => {
  let asked = 0;
  const given = await peer(t, (socket) => {
    if (++asked === 1) socket.write(`${head}content-length: 2\r\n\r\n{}`);
  });
  await ask(given);
  t.is(given.client.connections, 1);
  await t.throwsAsync(() => ask(given, 20), { message: "context deadline exceeded" });
  t.is(given.client.connections, 0);
});

test("connections that have all gone silent fail one request, not one each", async (t) => {
  const held: Socket[] = [];
  const given = await peer(t, (socket) => {
    if (held.includes(socket)) return;
    held.push(socket);
    if (held.length < 3) return;
    for (const one of held.length === 3 ? held : [socket]) one.write(`${head}content-length: 2\r\n\r\n{}`);
  });
  await Promise.all([ask(given), ask(given), ask(given)]);
  await t.throwsAsync(ask(given, 20), { message: "context deadline exceeded" });
  t.is((await ask(given)).status, 200);
});

test("a server that can't be reached is tried for all who wait, and asked once it is back", async (t) => {
  const given = await peer(t, (socket) => socket.write(`${head}content-length: 2\r\n\r\n{}`));
  const { port } = given.server.address() as AddressInfo;
  given.server.close();
  await once(given.server, "close");
  const told = await Promise.allSettled(Array.from({ length: 100 }, () => ask(given)));
  const refused = `dial tcp 127.0.0.1:${port}: connect: connection refused`;
  t.deepEqual([...new Set(told.map((one) => one.status === "rejected" && one.reason.message))], [refused]);
  t.true(given.client.isUnreachable);
  given.server.listen(port, "127.0.0.1");
  await once(given.server, "listening");
  const again = await Promise.all(Array.from({ length: 20 }, () => ask(given)));
  t.true(again.every(({ status }) => status === 200));
  t.false(given.client.isUnreachable);
});

test("responses are accepted and rejected as Go's client does", async (t) => {
  const chunked = `${head}transfer-encoding: chunked\r\n\r\n`;
  const zipped = (text: string) => {
    const body = gzipSync(text);
    return Buffer.concat([
      Buffer.from(`${head}content-encoding: gzip\r\ncontent-length: ${body.length}\r\n\r\n`),
      body,
    ]);
  };
  const outcomes: [string | Buffer, string | RegExp][] = [
    ['HTTP/1.1 200 OK\nx: a\n b\ncontent-length: 7\n\n{"a":1}', '{"a":1}'],
    [`${head}content-length: 2\r\ncontent-length: 2\r\n\r\n{}`, "{}"],
    [`${chunked}0000000000000002\r\n{}\r\n0\r\n\r\n`, "{}"],
    [zipped('{"a":1}'), '{"a":1}'],
    ["HTTP/1.1 200 OK\r\ncontent-type: application/yaml\r\ncontent-length: 6\r\n\r\na: on\n", '{"a":true}'],
    [`${head}content-length: 2\r\ncontent-length: 3\r\n\r\n{} `, /multiple Content-Length/],
    [`${chunked}2\r\n{}xx0\r\n\r\n`, /malformed chunked encoding/],
    [`${head}transfer-encoding: gzip, chunked\r\n\r\n0\r\n\r\n`, /unsupported transfer encoding/],
    [zipped(" ".repeat(4 << 20)), /can't be decoded/],
  ];
  for (const [response, outcome] of outcomes) {
    const asked = ask(await peer(t, (socket) => socket.write(response)));
    if (typeof outcome === "string") t.is((await asked).body.toString(), outcome);
    else await t.throwsAsync(asked, { message: outcome });
  }
});

test("a 307 of the same server is followed with the body, one to another server is rejected", async (t) => {
  const redirect = (to: string) => `HTTP/1.1 307 X\r\nlocation: ${to}\r\ncontent-length: 0\r\n\r\n`;
  const { client } = await peer(t, (socket, request) => {
    if (request.endsWith("far")) socket.write(redirect("http://127.0.0.1:1/new"));
    else if (request.startsWith("POST /new "))
      socket.write(`${head}content-length: 3\r\n\r\n${request.slice(-3)}`);
    else socket.write(redirect("/new"));
  });
  t.deepEqual(await client.post("[1]", 10_000), [1]);
  await t.throwsAsync(client.post("far", 10_000), { message: /redirects to another server/ });
});

test("a post is repeated as Retry-After says, ten times and within its timeout", async (t) => {
  const busy = (seconds: number) =>
    `HTTP/1.1 429 Busy\r\nretry-after: ${seconds}\r\ncontent-length: 0\r\n\r\n`;
  const answers: string[] = [];
  const { client } = await peer(t, (socket) => socket.write(answers.shift()!));
  answers.push(...Array(10).fill(busy(0)), `${head}content-length: 2\r\n\r\n{}`);
  t.deepEqual(await client.post("{}", 10_000), {});
  answers.push(...Array(11).fill(busy(0)));
  await t.throwsAsync(client.post("{}", 10_000), { message: /responded with 429/ });
  answers.push(busy(3_600));
  await t.throwsAsync(client.post("{}", 50), { message: /context deadline exceeded$/ });
});

test("a review is retried after a 429 and after each 5xx but 503", (t) => {
  const isRetried = (status: number) =>
    retryPauseMs(new CodedError("WEBHOOK_FAILED", "", { details: { status } }), 1) !== undefined;
  t.deepEqual([400, 403, 429, 500, 502, 503, 504, 520].filter(isRetried), [429, 500, 502, 504, 520]);
});

test("HTTPS_PROXY counts for all but loopback and what NO_PROXY names", (t) => {
  const NO_PROXY = "Example.com, .below.org,10.0.0.0/8,port.net:8443,[fd00::1]:443,1.2.3.4/99";
  const environment = { https_proxy: "jane:a%40b@proxy:3128", NO_PROXY };
  const find = (host: string) => findProxy(new URL(`https://${host}`), environment);
  const direct = ["localhost", "127.0.0.2", "[::1]", "example.com", "a.example.com", "a.below.org"];
  for (const host of [...direct, "10.1.2.3", "port.net:8443", "[fd00::1]"]) t.is(find(host), undefined, host);
  const proxy = { host: "proxy", port: 3128, tls: undefined, authorization: `Basic ${btoa("jane:a@b")}` };
  for (const host of ["badexample.com", "below.org", "11.0.0.1", "port.net", "1.2.3.4"])
    t.deepEqual(find(host), proxy, host);
  t.is(findProxy(new URL("http://a.org"), environment), undefined);
});
