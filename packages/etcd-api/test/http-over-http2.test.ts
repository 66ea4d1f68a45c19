import { once } from "node:events";
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from "node:http2";
import test, { type ExecutionContext } from "ava";
import { messageCodec } from "../src/codec/message-codec.ts";
import { frameMessage } from "../src/grpc/grpc-framing.ts";
import { b, openSurface, type Surface } from "./surface.ts";

function sessionTo(t: ExecutionContext, url: string): ClientHttp2Session {
  const session = connect(url, { maxSendHeaderBlockLength: 200_000 } as never);
  t.teardown(() => session.destroy());
  return session;
}

async function ask(session: ClientHttp2Session, headers: Record<string, string>, body?: string) {
  const stream = session.request(headers);
  stream.end(body);
  const [answer] = (await once(stream, "response")) as [IncomingHttpHeaders];
  let text = "";
  for await (const chunk of stream) text += String(chunk);
  return { status: answer[":status" as never] as unknown as number, text };
}

/** Opens a gRPC call whose side stays open; what its answer says, in its head or behind it. */
async function call({ url }: Surface, t: ExecutionContext, path: string, message: Buffer, more = {}) {
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", ...more };
  const stream = sessionTo(t, url).request(headers, { endStream: false });
  stream.write(frameMessage(message));
  stream.resume();
  let said: IncomingHttpHeaders = {};
  const note = (fields: IncomingHttpHeaders) => {
    said = { ...said, ...fields };
  };
  stream.on("response", note);
  stream.on("trailers", note);
  await once(stream, "close");
  return [said[":status" as never], said["grpc-status"], said["grpc-message"]] as unknown[];
}

const RANGE = messageCodec("etcdserverpb.RangeRequest").encode({ key: b("a") });
const WATCH = messageCodec("etcdserverpb.WatchRequest").encode({ create_request: { key: b("a") } });

test("endpoints and gateway are reached over HTTP/2, at every address", async (t) => {
  const { url, api } = await openSurface(t, { listenMetricsUrls: ["http://127.0.0.1:0"] });
  const session = sessionTo(t, url);
  t.is((await ask(session, { ":path": "/health" })).status, 200);
  t.is((await ask(session, { ":path": "/nothing" })).status, 404);
  const body = JSON.stringify({ key: "YQ==", value: "MQ==".padStart(400_000, "AAAA") });
  const put = { ":method": "POST", ":path": "/v3/kv/put", "content-length": String(body.length) };
  t.is((await ask(session, put, body)).status, 200);
  const invited = session.request({ ...put, expect: "100-continue" });
  await once(invited, "continue");
  invited.end(body);
  const [{ ":status": status }] = (await once(invited, "response")) as [Record<string, number>];
  t.is(status, 200);
  const tooLarge = { key: "YQ==", value: "A".repeat(4_000_000) };
  const refused = { ":method": "POST", ":path": "/v3/kv/put" };
  t.is((await ask(session, refused, JSON.stringify(tooLarge))).status, 429);
  t.is((await ask(sessionTo(t, api.metricsUrls[0]!), { ":path": "/health" })).status, 200);
  t.is((await ask(sessionTo(t, api.metricsUrls[0]!), refused, "{}")).status, 404);
});

test("a call is answered once its message is whole, whatever its metadata", async (t) => {
  const surface = await openSurface(t);
  const path = "/etcdserverpb.KV/Range";
  t.deepEqual(await call(surface, t, path, RANGE), [200, "0", undefined]);
  t.deepEqual(await call(surface, t, path, RANGE, { "x-note": "y".repeat(150_000) }), [200, "0", undefined]);
});

test("the time that a client gives a call is kept, and has to be one", async (t) => {
  const surface = await openSurface(t);
  const path = "/etcdserverpb.Watch/Watch";
  const expired = [200, "4", "context deadline exceeded"];
  t.deepEqual(await call(surface, t, path, WATCH, { "grpc-timeout": "50m" }), expired);
  for (const timeout of ["5x", "m", "-1S", "123456789S"]) {
    const message = `malformed grpc-timeout: ${timeout}`;
    t.deepEqual(await call(surface, t, path, WATCH, { "grpc-timeout": timeout }), [400, "13", message]);
  }
});

test("a watch whose client has asked all it will is told of events", async (t) => {
  const surface = await openSurface(t);
  const watch = surface.client.open("Watch/Watch");
  watch.send({ create_request: { key: b("a") } });
  watch.end();
  t.true((await watch.next()).created);
  await surface.client.call("KV/Put", { key: b("a"), value: b("1") });
  t.is((await watch.next()).events.length, 1);
  watch.cancel();
});
