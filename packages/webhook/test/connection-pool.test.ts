import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import type { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import test, { type ExecutionContext } from "ava";
import { ConnectionPool } from "../src/http/connection-pool.ts";

const REQUEST = "GET / HTTP/1.1\r\nhost: localhost\r\n\r\n";

/** A pool whose dials stall until the test ends them. */
function stalledPool(t: ExecutionContext) {
  const dials: PromiseWithResolvers<Duplex>[] = [];
  const connect = () => {
    dials.push(Promise.withResolvers());
    return dials.at(-1)!.promise;
  };
  const pool = new ConnectionPool({ host: "127.0.0.1", port: 1, connect });
  t.teardown(() => pool.close());
  return { dials, send: (timeoutMs: number) => pool.exchange(REQUEST, { timeoutMs, bodyBytesMax: 100 }) };
}

test("each request to a stalled server gets one dial, however many there are", async (t) => {
  const { dials, send } = stalledPool(t);
  await Promise.allSettled(Array.from({ length: 100 }, () => send(2_000)));
  t.is(dials.length, 100);
});

test("a dial that is left over from an earlier request does not fail a later one", async (t) => {
  const { dials, send } = stalledPool(t);
  await t.throwsAsync(send(5), { message: "context deadline exceeded" });
  const earlier = dials.splice(0);
  const later = t.throwsAsync(send(60_000), { message: "its own dial" });
  for (const dial of earlier) dial.reject(new Error("an earlier dial"));
  await nextTurn();
  for (const dial of dials) dial.reject(new Error("its own dial"));
  await later;
});

test("a server that does not answer the TLS handshake fails the request after 10 s, as in Go", async (t) => {
  const server = createServer((socket) => void socket.on("error", () => {}).resume()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const pool = new ConnectionPool({ host: "127.0.0.1", port, tls: {} });
  t.teardown(() => {
    pool.close();
    server.close();
  });
  const sent = pool.exchange(REQUEST, { timeoutMs: 25_000, bodyBytesMax: 100 });
  await t.throwsAsync(sent, { message: "net/http: TLS handshake timeout" });
});
