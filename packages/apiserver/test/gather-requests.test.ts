import { once } from "node:events";
import { connect } from "node:http2";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { atTurnEnd } from "@quorate/base";
import { H2Connection, Http2Request, type RequestStream } from "@quorate/http2";
import test from "ava";
import { gatherRequests } from "../src/connection/gather-requests.ts";
import { DEFAULT_LIMITS } from "../src/limits.ts";

const LIMITS = {
  concurrentStreamsMax: 10,
  streamWindowBytes: 65_535,
  connectionWindowBytes: 65_535,
  headerBytesMax: 16_384,
  queuedBytesMax: 1 << 20,
  resets: DEFAULT_LIMITS.streamResets,
  closed: () => {},
  idleTimeoutMs: 0,
  keepAliveIntervalMs: 0,
  keepAliveTimeoutMs: 0,
};

test("a response that needs no I/O is written in the turn of its request", async (t) => {
  let accepted: Socket;
  const written = Promise.withResolvers<number>();
  const serve = gatherRequests(async (request) => {
    const before = accepted.bytesWritten;
    // The first callback of the next turn.
    setImmediate(() => written.resolve(accepted.bytesWritten - before));
    await Promise.resolve();
    request.respond(200, {}, false);
    request.sink.end(Buffer.alloc(1_000));
  });
  const server = createServer((socket) => {
    accepted = socket;
    new H2Connection(socket, { ...LIMITS, request: (...args) => serve(Http2Request.accept(...args)!) });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  t.teardown(() => [client.destroy(), server.close()]);
  await once(client, "localSettings");
  await client.request({ ":path": "/" }).toArray();
  t.true((await written.promise) > 1_000);
});

function requestOf(method: string, url: string): RequestStream {
  return { method, url, sink: { destroyed: false } } as unknown as RequestStream;
}

test.serial(
  "the reads of a turn call the store before its writes start, and those in the same turn",
  async (t) => {
    const steps: string[] = [];
    const serve = gatherRequests(async ({ url }) => {
      steps.push(`start ${url}`);
      await Promise.resolve();
      atTurnEnd(() => steps.push(`store ${url}`));
    });
    serve(requestOf("PUT", "/a"));
    serve(requestOf("GET", "/b"));
    serve(requestOf("POST", "/c"));
    await nextTurn();
    t.deepEqual(steps, ["start /b", "store /b", "start /a", "start /c", "store /a", "store /c"]);
  },
);

test.serial("a request that arrives while others are served has the next turn", async (t) => {
  const served: unknown[] = [];
  const serve = gatherRequests(({ url }) => {
    if (served.push(url) < 3) serve(requestOf(url === "/read" ? "PUT" : "GET", `${url}/next`));
  });
  serve(requestOf("GET", "/read"));
  serve(requestOf("PUT", "/write"));
  await nextTurn();
  t.deepEqual(served, ["/read", "/write"]);
  await nextTurn();
  t.deepEqual(served.slice(2), ["/write/next", "/read/next"]);
});
