/**
 * Proxies an upgrade request (WebSocket, SPDY/3.1): if the server agrees, both connections are joined and
 * their bytes pass uninspected.
 */
import { startTimer, type Timer } from "@quorate/base";
import { serviceUnavailable } from "@quorate/object";
import type { Exchange } from "../exchange.ts";
import type { Backend, BackendRequest, BackendResponse, BackendSwitch } from "./backend.ts";
import { HALF_CLOSED_MS, joinConnections } from "./join-connections.ts";
import { sendResponse } from "./send-response.ts";

/** Resolves when both connections have ended, or the server's rejection is sent. */
export async function forwardUpgrade(
  exchange: Exchange,
  backend: Backend,
  asked: BackendRequest,
  rewrite?: (response: BackendResponse) => BackendResponse | Promise<BackendResponse>,
): Promise<void> {
  const { upgrade } = exchange.headers;
  const result = await upgradeFor(exchange, backend, {
    ...asked,
    headers: { ...asked.headers, connection: "Upgrade", upgrade },
  });
  if ("status" in result) {
    const { status, body } = result;
    if (status < 400) {
      body.destroy();
      throw serviceUnavailable(`invalid upgrade response: status code ${status}`);
    }
    await sendResponse(exchange, rewrite ? await rewrite(result) : result);
    return;
  }
  const client = exchange.switchProtocol();
  if (client === undefined) {
    result.socket.destroy();
    return;
  }
  exchange.endWell = () => result.socket.destroy();
  client.socket.write(switchingHead(result.rawHeaders), "latin1");
  await joinConnections(client, result);
}

/** As `Backend.upgrade`, but rejects when the client's request ends first: a server may never respond. */
export async function upgradeFor(
  exchange: Exchange,
  backend: Backend,
  asked: BackendRequest,
): Promise<BackendSwitch | BackendResponse> {
  const gone = new AbortController();
  const leave = (): void => gone.abort();
  if (exchange.isClosed) leave();
  exchange.sink.on("close", leave);
  // A client that has exited looks like one that has half-closed its connection and still reads.
  const { socket } = exchange.request;
  let timer: Timer | undefined;
  const ended = (): void => {
    timer = startTimer(HALF_CLOSED_MS, () => exchange.abort(), false);
  };
  if (socket.readableEnded) ended();
  else socket.once("end", ended);
  try {
    return await backend.upgrade(asked, gone.signal);
  } finally {
    timer?.cancel();
    socket.off("end", ended);
    exchange.sink.off("close", leave);
  }
}

function switchingHead(rawHeaders: readonly string[]): string {
  let head = "HTTP/1.1 101 Switching Protocols\r\n";
  for (let i = 0; i < rawHeaders.length; i += 2) head += `${rawHeaders[i]}: ${rawHeaders[i + 1]}\r\n`;
  return `${head}\r\n`;
}
