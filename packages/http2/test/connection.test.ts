import { once } from "node:events";
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from "node:http2";
import { connect as connectTcp, type Socket } from "node:net";
import test, { type ExecutionContext } from "ava";
import { frame } from "../src/contract/raw-frame.ts";
import { type H2Stream, HeaderBlock, HpackDecoder } from "../src/index.ts";
import { framesOf, PREFACE, rawClient } from "./support/raw-client.ts";
import { BOUNDS, serve } from "./support/serve.ts";

function sessionTo(t: ExecutionContext, port: number, windowBytes?: number): ClientHttp2Session {
  const session = connect(`http://127.0.0.1:${port}`, {
    ...(windowBytes !== undefined && { settings: { initialWindowSize: windowBytes } }),
  });
  session.on("error", () => {});
  t.teardown(() => session.destroy());
  return session;
}

const head = (status: number) => new HeaderBlock().begin(status).field("x-of", "ours").copy();
const ignoring = { data: () => {}, closed: () => {}, drained: () => {} };

async function answerOf(stream: ClientHttp2Stream): Promise<{ status: number; body: Buffer }> {
  const [headers] = (await once(stream, "response")) as [Record<string, number>];
  const chunks: Buffer[] = [];
  stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(stream, "end");
  return { status: headers[":status"]!, body: Buffer.concat(chunks) };
}

test("a response without trailers ends with its last part, with its head, or on its own", async (t) => {
  const body = Buffer.alloc(100_000, "x");
  const port = await serve(t, (stream, fields) => {
    const [, path] = fields.find(([name]) => name === ":path")!;
    stream.listener = ignoring;
    stream.respond(head(200), path === "/empty");
    if (path === "/one") stream.end({ bytes: body });
    if (path === "/many") {
      for (let at = 0; at < body.length; at += 7_777) stream.send(body.subarray(at, at + 7_777));
      stream.end();
    }
  });
  const session = sessionTo(t, port);
  for (const path of ["/one", "/many"]) {
    const { status, body: got } = await answerOf(session.request({ ":path": path }));
    t.is(status, 200);
    t.true(got.equals(body), path);
  }
  const empty = session.request({ ":path": "/empty" });
  empty.resume();
  await once(empty, "end");
  t.is(empty.rstCode, 0);
});

test("heads larger than a frame, and heads before the response's, arrive as they were", async (t) => {
  const large = new HeaderBlock().begin(200);
  for (let i = 0; i < 5; i++) large.field(`x-large-${i}`, String(i).repeat(9_000));
  const port = await serve(t, (stream) => {
    stream.listener = ignoring;
    stream.inform(new HeaderBlock().begin(100).view);
    stream.respond(large.view);
    stream.end({ bytes: Buffer.from("ok") });
  });
  const stream = sessionTo(t, port).request({ ":path": "/", ":method": "POST" });
  const [continued, [headers]] = await Promise.all([
    once(stream, "continue"),
    once(stream, "response") as Promise<[Record<string, string>]>,
  ]);
  t.truthy(continued);
  t.is(headers["x-large-4"], "4".repeat(9_000));
  stream.end();
});

test("a response that is complete before its request asks the client to stop", async (t) => {
  const port = await serve(t, (stream) => {
    stream.listener = ignoring;
    stream.respond(head(413));
    stream.end({ bytes: Buffer.from("too large") });
  });
  const stream = sessionTo(t, port).request({ ":path": "/", ":method": "POST" });
  const { status, body } = await answerOf(stream);
  t.is(status, 413);
  t.is(String(body), "too large");
  if (!stream.closed) await once(stream, "close");
  t.is(stream.rstCode, constants.NGHTTP2_NO_ERROR);
});

test("a stream whose client does not read waits, within bounds, and goes on when it reads", async (t) => {
  const part = Buffer.alloc(10_000, "y");
  const parts = 200;
  const waited = Promise.withResolvers<number>();
  let drains = 0;
  const port = await serve(t, (stream) => {
    let sent = 0;
    const pump = (): void => {
      while (sent < parts && stream.send(part)) sent++;
      if (sent < parts) {
        // What `send` was told to wait with has been taken all the same.
        sent++;
        waited.resolve(stream.queuedBytes);
      } else stream.end();
    };
    stream.listener = {
      ...ignoring,
      drained: () => {
        drains++;
        pump();
      },
    };
    stream.respond(head(200));
    pump();
  });
  const stream = sessionTo(t, port, 20_000).request({ ":path": "/" });
  await once(stream, "response");
  t.true((await waited.promise) <= 64 * 1024 + part.length);
  let length = 0;
  stream.on("data", (chunk: Buffer) => {
    length += chunk.length;
  });
  await once(stream, "end");
  t.is(length, parts * part.length);
  t.true(drains > 0);
});

test("what was sent is given back once it has left, and not where the client is gone", async (t) => {
  const given: string[] = [];
  const closed = Promise.withResolvers<boolean>();
  const port = await serve(t, (stream) => {
    stream.listener = { ...ignoring, closed: closed.resolve };
    stream.respond(head(200));
    stream.send(Buffer.alloc(1_000), () => given.push("first"));
    stream.send(Buffer.alloc(100_000), () => given.push("second"));
  });
  const stream = sessionTo(t, port, 30_000).request({ ":path": "/" });
  await once(stream, "response");
  stream.close(constants.NGHTTP2_CANCEL);
  t.true(await closed.promise);
  t.deepEqual(given, ["first"]);
});

test("a body is taken as fast as it is dealt with, and not faster than the window", async (t) => {
  const heard = Promise.withResolvers<H2Stream>();
  let length = 0;
  const port = await serve(t, (stream) => {
    stream.listener = {
      ...ignoring,
      data: (chunk, isLast) => {
        length += chunk.length;
        if (length === BOUNDS.streamWindowBytes) heard.resolve(stream);
        if (isLast) {
          stream.respond(head(200));
          stream.end({ bytes: Buffer.from(String(length)) });
        } else if (length > BOUNDS.streamWindowBytes) stream.consumed(chunk.length);
      },
    };
  });
  const request = sessionTo(t, port).request({ ":path": "/", ":method": "POST" });
  request.end(Buffer.alloc(300_000));
  const stream = await heard.promise;
  t.is(length, BOUNDS.streamWindowBytes, "nothing was given back, so nothing more was sent");
  stream.consumed(length);
  t.is(String((await answerOf(request)).body), "300000");
});

const GET = Buffer.from([0x82, 0x84, 0x86]);
const CANCEL = Buffer.from([0, 0, 0, 8]);

test("more streams than agreed are rejected", async (t) => {
  const port = await serve(t, (stream) => (stream.listener = ignoring), { concurrentStreamsMax: 2 });
  const { write, until } = rawClient(t, port);
  write(...[1, 3, 5].map((id) => frame(1, 5, id, GET)));
  const [, , refused, code] = (await until(([type]) => type === 3))!;
  t.is(refused, 5);
  t.is(code.readUInt32BE(0), constants.NGHTTP2_REFUSED_STREAM);
});

test("large responses on their way cost a reading client no new stream, up to a limit", async (t) => {
  const port = await serve(
    t,
    (stream) => {
      stream.listener = ignoring;
      stream.respond(head(200));
      stream.end({ bytes: Buffer.alloc(500_000) });
    },
    { queuedBytesMax: 800_000, unreadBytesMax: 100_000 },
  );
  const { write, until } = rawClient(t, port);
  write(...[1, 3, 5].map((id) => frame(1, 5, id, GET)));
  t.is((await until(([type]) => type === 3))?.[2], 5);
});

test("requests that are cancelled at once slow their connection down and don't end it", async (t) => {
  const port = await serve(
    t,
    (stream) => {
      stream.listener = ignoring;
      if (stream.id > 1_000) stream.respond(head(200), true);
    },
    { resets: { burst: 10, rate: 1_000 } },
  );
  const { write, until } = rawClient(t, port);
  await until(([type]) => type === 4);
  const startedAt = performance.now();
  for (let id = 1; id < 1_000; id += 2) write(frame(1, 5, id, GET), frame(3, 0, id, CANCEL));
  write(frame(6, 0, 0, Buffer.alloc(8)));
  t.truthy(await until(([type]) => type === 6));
  write(frame(1, 5, 1_001, GET));
  t.truthy(await until(([type, , id]) => type === 1 && id === 1_001));
  t.true(performance.now() - startedAt > 100);
});

test("a connection without a request is asked to go in time, one with a request is not", async (t) => {
  const streams: H2Stream[] = [];
  const port = await serve(
    t,
    (stream) => {
      stream.listener = ignoring;
      streams.push(stream);
      stream.respond(head(200));
    },
    { idleTimeoutMs: 2_000 },
  );
  const idle = sessionTo(t, port);
  const idleGone = once(idle, "goaway");
  const busy = sessionTo(t, port);
  let isBusyGone = false;
  busy.on("goaway", () => {
    isBusyGone = true;
  });
  const request = busy.request({ ":path": "/" });
  await once(request, "response");
  await idleGone;
  t.false(isBusyGone);
  request.resume();
  streams[0]!.end({ bytes: Buffer.from("done") });
  await once(request, "end");
  if (!isBusyGone) await once(busy, "goaway");
  t.pass();
});

test("a connection that is told to go ends the requests it has and takes no other", async (t) => {
  const first = Promise.withResolvers<H2Stream>();
  const port = await serve(t, (stream) => {
    stream.listener = ignoring;
    first.resolve(stream);
    stream.respond(head(200));
  });
  const session = sessionTo(t, port);
  const request = session.request({ ":path": "/" });
  await once(request, "response");
  const stream = await first.promise;
  stream.connection.goAway();
  await once(session, "goaway");
  stream.end({ bytes: Buffer.from("still") });
  request.setEncoding("utf8");
  const [text] = (await once(request, "data")) as [string];
  t.is(text, "still");
  await once(session, "close");
});

test("after a GOAWAY and the last response the client is still read, so no reset loses it", async (t) => {
  const asked = Promise.withResolvers<Socket>();
  const port = await serve(t, (stream) => {
    stream.listener = ignoring;
    stream.connection.goAway();
    stream.respond(head(200), true);
    asked.resolve(stream.connection.socket);
  });
  const client = connectTcp({ port, host: "127.0.0.1", allowHalfOpen: true }).resume();
  t.teardown(() => client.destroy());
  client.write(Buffer.concat([PREFACE, frame(4, 0, 0, Buffer.alloc(0)), frame(1, 5, 1, GET)]));
  const server = await asked.promise;
  const closed = once(server, "close");
  await once(client, "end");
  client.end(frame(8, 0, 0, Buffer.of(0, 0, 1, 0)));
  await closed;
  t.is(server.bytesRead, client.bytesWritten);
});

test("after an error that ends the connection no request is carried out any more", async (t) => {
  const asked: number[] = [];
  const broken = Promise.withResolvers<boolean>();
  const port = await serve(t, (stream) => {
    asked.push(stream.id);
    stream.listener = { ...ignoring, closed: broken.resolve };
  });
  const { socket, write, until } = rawClient(t, port);
  const windowOfNothing = frame(8, 0, 0, Buffer.alloc(4));
  // The second request comes with the error, the third once the server has said how far it got.
  write(frame(1, 4, 1, GET), windowOfNothing, frame(1, 5, 3, GET));
  const goAway = await until(([type]) => type === 7);
  t.is(goAway?.[3].readUInt32BE(0), 1, "the last stream that was looked at");
  socket.end(frame(1, 5, 5, GET));
  await once(socket, "close");
  t.deepEqual(asked, [1]);
  t.true(await broken.promise, "the request whose body was not whole is given up");
});

test("a bad request costs its own stream alone", async (t) => {
  const port = await serve(t, (stream) => {
    stream.listener = ignoring;
    stream.respond(head(200), true);
  });
  const { write, until } = rawClient(t, port);
  const with_ = (name: string, value: string) =>
    Buffer.concat([GET, new HeaderBlock().clear().field(name, value).copy()]);
  const inParts = (id: number, block: Buffer): Buffer[] => {
    const parts: Buffer[] = [];
    for (let at = 0; at < block.length; at += 16_384) {
      const isLast = at + 16_384 >= block.length;
      parts.push(
        frame(at === 0 ? 1 : 9, (at === 0 ? 1 : 0) | (isLast ? 4 : 0), id, block.subarray(at, at + 16_384)),
      );
    }
    return parts;
  };
  const dependent = Buffer.concat([Buffer.of(0, 0, 0, 9, 0), GET]);
  write(
    frame(1, 5, 1, with_("x", "a\nb")),
    frame(1, 5, 3, with_("x", "a\0b")),
    frame(1, 5, 5, with_("X", "a")),
    ...inParts(7, with_("x", "y".repeat(BOUNDS.headerBytesMax + 1))),
    frame(1, 0x25, 9, dependent),
    frame(1, 5, 11, GET),
  );
  await until(([, , id]) => id === 11);
  const outcomes = await Promise.all(
    [1, 3, 5, 7, 9, 11].map(async (id) => {
      const [type, , , payload] = (await until(([, , of]) => of === id))!;
      return type === 3 ? `reset ${payload.readUInt32BE(0)}` : new HpackDecoder(1_000).decode(payload)[0]![1];
    }),
  );
  t.deepEqual(outcomes, ["reset 1", "reset 1", "reset 1", "431", "reset 1", "200"]);
});

test("what comes of a stream is an error where its client has ended it, not where we have", async (t) => {
  const streams: H2Stream[] = [];
  const port = await serve(t, (stream) => {
    streams.push(stream);
    stream.listener = ignoring;
    if (stream.id === 3) stream.reset();
  });
  const { write, until, frames } = rawClient(t, port);
  const data = (id: number, isLast: boolean) => frame(0, isLast ? 1 : 0, id, Buffer.from("data"));
  write(frame(1, 5, 1, GET), data(1, false));
  t.is(
    (await until(([type, , id]) => type === 3 && id === 1))?.[3].readUInt32BE(0),
    constants.NGHTTP2_STREAM_CLOSED,
  );
  write(frame(1, 4, 3, GET), data(3, false), data(3, true));
  write(frame(1, 4, 5, GET), frame(3, 0, 5, CANCEL), data(5, false));
  t.is(
    (await until(([type, , id]) => type === 3 && id === 5))?.[3].readUInt32BE(0),
    constants.NGHTTP2_STREAM_CLOSED,
  );
  t.is(frames().filter(([type, , id]) => type === 3 && id === 3).length, 1, "only ours");
  write(data(3, false));
  await until(
    ([type, , id]) => type === 3 && id === 3 && frames().filter(([, , of]) => of === 3).length === 2,
  );
  write(frame(1, 5, 1, GET));
  t.is((await until(([type]) => type === 7))?.[3].readUInt32BE(4), constants.NGHTTP2_STREAM_CLOSED);
});

test("a request may be sent to its end after its response, and its window is returned", async (t) => {
  const port = await serve(t, (stream) => {
    stream.listener = ignoring;
    stream.respond(head(413));
    stream.end({ bytes: Buffer.from("too large") });
  });
  const session = sessionTo(t, port);
  for (let time = 0; time < 3; time++) {
    const request = session.request({ ":path": "/", ":method": "POST" });
    // More than the window of a stream, and together more than the connection's.
    request.end(Buffer.alloc(700_000));
    const { status, body } = await answerOf(request);
    t.is(status, 413);
    t.is(String(body), "too large");
    if (!request.closed) await once(request, "close");
    t.is(request.rstCode, constants.NGHTTP2_NO_ERROR);
  }
});

test("what a dropped stream had not dealt with is given back to the connection", async (t) => {
  const port = await serve(t, (stream) => {
    stream.listener = { ...ignoring, data: (_chunk, isLast) => isLast && stream.reset() };
  });
  const session = sessionTo(t, port);
  for (let time = 0; time < 30; time++) {
    const request = session.request({ ":path": "/", ":method": "POST" });
    request.on("error", () => {});
    request.end(Buffer.alloc(60_000));
    await once(request, "close");
  }
  t.true(session.state.remoteWindowSize! > BOUNDS.connectionWindowBytes - 200_000);
});

test("a client that does not read its responses is read no more until it does", async (t) => {
  let server: Socket | undefined;
  const large = new HeaderBlock().begin(200).field("x", "y".repeat(10_000)).copy();
  const port = await serve(t, (stream) => {
    server = stream.connection.socket;
    stream.listener = ignoring;
    stream.respond(large, true);
  });
  const { socket, write, until } = rawClient(t, port);
  await until(([type]) => type === 4);
  socket.pause();
  let id = 1;
  // The kernel's buffers take some MB too.
  for (; id < 10_000 && server?.isPaused() !== true; id += 2) {
    write(frame(1, 5, id, GET));
    if (id % 100 === 1) await new Promise((resolve) => setImmediate(resolve));
  }
  t.true(server?.isPaused());
  write(frame(1, 5, id, GET));
  socket.resume();
  t.truthy(await until(([, , of]) => of === id));
});

test("grpc-go's gauge is answered after a pause, every other ping at once", async (t) => {
  const socket = connectTcp(await serve(t, () => {}), "127.0.0.1");
  t.teardown(() => socket.destroy());
  const [gauge, other] = ["02041010090e0707", "0000000000000001"];
  const pings = [gauge, other].map((payload) => frame(6, 0, 0, Buffer.from(payload, "hex")));
  socket.write(Buffer.concat([PREFACE, frame(4, 0, 0, Buffer.alloc(0)), ...pings]));
  const chunks: Buffer[] = [];
  const answers = () => framesOf(Buffer.concat(chunks)).filter(([type, flags]) => type === 6 && flags === 1);
  for await (const chunk of socket) {
    chunks.push(chunk);
    if (answers().length === 2) break;
  }
  t.deepEqual(
    answers().map(([, , , payload]) => payload.toString("hex")),
    [other, gauge],
  );
});
