// Runs in its own process: it mocks the timers.
import { once } from "node:events";
import { createServer } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { mock } from "node:test";
import { shareOutDescriptors } from "@quorate/base/file-descriptors";
import test from "ava";
import { BackendPool } from "../src/proxy/backend-pool.ts";
import { Http2Sessions } from "../src/proxy/http2-sessions.ts";

test("a pool keeps the backends of a thousand nodes that are scraped in turn", (t) => {
  const pool = new BackendPool(undefined, shareOutDescriptors(65_536));
  const scrape = () =>
    Array.from({ length: 1_000 }, (_, node) => pool.of({ host: `n${node}`, port: 10_250 }));
  const first = scrape();
  t.true(scrape().every((backend, node) => backend === first[node]));
});

test("an HTTP/2 connection stays open while it serves short requests, and no longer", async (t) => {
  const server = createServer((_request, response) => response.end()).listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  mock.timers.enable({ apis: ["setInterval"] });
  t.teardown(() => mock.timers.reset());
  const sessions = new Http2Sessions();
  t.teardown(() => sessions.close());
  const session = sessions.add(connect((server.address() as AddressInfo).port, "127.0.0.1"));
  for (let count = 0; count < 5; count++) {
    await once(session.request({ ":path": "/metrics" }, { endStream: true }).resume(), "close");
    mock.timers.tick(30_000);
    t.true(session.hasRoom);
  }
  mock.timers.tick(90_000);
  t.false(session.hasRoom);
});
