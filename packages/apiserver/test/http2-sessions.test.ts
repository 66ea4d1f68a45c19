import { once } from "node:events";
import { createServer } from "node:http2";
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from "node:net";
import { mock } from "node:test";
import test, { type ExecutionContext } from "ava";
import { Http2Sessions } from "../src/proxy/http2-sessions.ts";

async function connectTo(t: ExecutionContext, server: Server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await once(socket, "connect");
  mock.timers.enable({ apis: ["setInterval"] });
  const sessions = new Http2Sessions();
  t.teardown(() => {
    mock.timers.reset();
    sessions.close();
    server.close();
  });
  const session = sessions.add(socket);
  await once(session.connection, "connect");
  return { sessions, session };
}

for (const hasRequest of [true, false]) {
  const state = hasRequest ? "with" : "without";
  test.serial(`a connection ${state} a request is replaced after 45 s of silence`, async (t) => {
    const silent = createTcpServer((socket) => socket.on("error", () => {}).resume());
    const { sessions, session } = await connectTo(t, silent);
    const failed = hasRequest && once(session.request({ ":path": "/" }, {}), "error");
    mock.timers.tick(40_000);
    t.is(sessions.free(), session);
    mock.timers.tick(5_000);
    t.true(sessions.free() === undefined);
    if (failed) t.like((await failed)[0], { message: "the server stopped responding" });
  });
}

test.serial("a quiet watch keeps its connection while the server responds to pings", async (t) => {
  const quiet = createServer((_request, response) => response.writeHead(200));
  quiet.on("sessionError", () => {});
  let pings = 0;
  quiet.on("session", (served) => served.on("ping", () => pings++));
  const { sessions, session } = await connectTo(t, quiet);
  const watch = session.request({ ":path": "/" }, {}).on("error", () => {});
  await once(watch, "response");
  for (let round = 0; round < 5; round++) {
    mock.timers.tick(35_000);
    // Its response comes after that of the ping.
    await once(
      session.request({ ":path": "/" }, {}).on("error", () => {}),
      "response",
    );
  }
  t.is(pings, 5);
  t.true(sessions.free() === session);
});
