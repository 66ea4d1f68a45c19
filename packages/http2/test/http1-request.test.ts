import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import test from "ava";
import { Http1Request } from "../src/request/http1-request.ts";

for (const end of ["its client has left", "a response was sent"]) {
  test(`a body that is first read after ${end} is broken, not empty or endless`, async (t) => {
    const server = createServer().listen(0, "127.0.0.1");
    t.teardown(() => server.close());
    await once(server, "listening");
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    t.teardown(() => socket.destroy());
    socket.write("DELETE / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}");
    const [request, response] = (await once(server, "request")) as [IncomingMessage, ServerResponse];
    if (end === "its client has left") socket.destroy();
    else response.end();
    await new Promise((resolve) => request.on("error", () => {}).on("close", resolve));
    const calls: string[] = [];
    const note = (name: string) => () => calls.push(name);
    new Http1Request(request, response).readBody({
      data: note("data"),
      end: note("end"),
      broken: note("broken"),
    });
    t.deepEqual(calls, ["broken"]);
  });
}
