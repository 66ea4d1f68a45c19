/**
 * The server side of port forwarding. Over SPDY, plain or tunnelled in a WebSocket, a client opens a data
 * stream and an error stream for each forwarded connection. The older WebSocket protocol uses pairs of
 * channels instead, for the ports in the request.
 */
import type { Duplex } from "node:stream";
import { IDLE_TIMEOUT_MS } from "../command/accept-command.ts";
import { ended, STREAM_TYPE_HEADER } from "../command/command-streams.ts";
import { SpdyConnection } from "../spdy/spdy-connection.ts";
import type { SpdyStream } from "../spdy/spdy-stream.ts";
import { acceptSpdy, isWebSocketUpgrade, rejectUpgrade, type UpgradeRequest } from "../upgrade.ts";
import { acceptWebSocket, offeredProtocols } from "../web-socket/accept-web-socket.ts";
import { ChannelSocket } from "../web-socket/channel-socket.ts";
import { MessageStream } from "../web-socket/message-stream.ts";
import {
  FORWARD_PROTOCOL,
  PORT_HEADER,
  REQUEST_HEADER,
  readPort,
  tunnelledProtocol,
} from "./forward-protocols.ts";
import { joinStreams } from "./join-streams.ts";

const CHANNEL_PROTOCOLS: readonly string[] = ["v4.channel.k8s.io", "v4.base64.channel.k8s.io"];
/** How long a client may take to open the second stream of a pair. */
const PAIR_MS = 30_000;

/** Where connections go. */
export interface ForwardTarget {
  /** Connects to a port; rejects with the error for the client. */
  connect(port: number): Promise<Duplex>;
  /** For messages: `pod x, uid y`. */
  readonly name: string;
}

/** Resolves when the client's connection has closed or was rejected. */
export async function acceptForward(upgrade: UpgradeRequest, target: ForwardTarget): Promise<void> {
  if (!isWebSocketUpgrade(upgrade.request.headers)) {
    if (acceptSpdy(upgrade, [FORWARD_PROTOCOL]) !== undefined) await serveSpdy(upgrade.socket, target);
    return;
  }
  const offered = offeredProtocols(upgrade.request);
  const tunnel = offered.find((name) => tunnelledProtocol(name) === FORWARD_PROTOCOL);
  if (tunnel !== undefined) {
    const webSocket = await acceptWebSocket(upgrade, tunnel);
    if (webSocket !== undefined) await serveSpdy(new MessageStream(webSocket), target);
    return;
  }
  const protocol = offered.length === 0 ? "" : offered.find((name) => CHANNEL_PROTOCOLS.includes(name));
  const ports = requestedPorts(upgrade);
  if (protocol === undefined) {
    rejectUpgrade(upgrade, 403, `requested protocol(s) are not supported: [${offered.join(" ")}]`);
  } else if (ports === undefined) {
    rejectUpgrade(upgrade, 400, 'query parameter "port" is required, and a list of ports from 1 to 65535');
  } else await serveChannels(upgrade, protocol, ports, target);
}

/** `port=80&port=81` or `port=80,81`. */
function requestedPorts({ request }: UpgradeRequest): number[] | undefined {
  const query = new URL(request.url ?? "/", "http://localhost").searchParams;
  const ports = query
    .getAll(PORT_HEADER)
    .flatMap((text) => text.split(","))
    .map(readPort);
  return ports.length > 0 && !ports.includes(undefined) ? (ports as number[]) : undefined;
}

async function serveChannels(
  upgrade: UpgradeRequest,
  protocol: string,
  ports: readonly number[],
  target: ForwardTarget,
): Promise<void> {
  const webSocket = await acceptWebSocket(upgrade, protocol);
  if (webSocket === undefined) return;
  const socket = new ChannelSocket(webSocket, {
    protocol,
    channels: ports.length * 2,
    readable: ports.map((_, index) => index * 2),
    idleTimeoutMs: IDLE_TIMEOUT_MS,
  });
  await Promise.all(
    ports.map((port, index) => {
      const data = socket.channels[index * 2]!;
      const error = socket.channels[index * 2 + 1]!;
      const told = Buffer.alloc(2);
      told.writeUInt16LE(port);
      data.write(told);
      error.write(told);
      void socket.closed.then(() => data.destroy());
      return forward(target, port, data, error);
    }),
  );
  socket.close();
}

interface Pair {
  data?: SpdyStream;
  error?: SpdyStream;
  timer: NodeJS.Timeout;
}

function serveSpdy(transport: Duplex, target: ForwardTarget): Promise<void> {
  const pairs = new Map<string, Pair>();
  const onStream = (stream: SpdyStream): void => {
    const type = stream.headers[STREAM_TYPE_HEADER];
    const port = readPort(stream.headers[PORT_HEADER] ?? "");
    if (port === undefined || (type !== "data" && type !== "error")) {
      stream.destroy();
      return;
    }
    const id = requestOf(stream, type);
    let pair = pairs.get(id);
    if (pair === undefined) {
      const timer = setTimeout(() => giveUp(id), PAIR_MS).unref();
      pair = { timer };
      pairs.set(id, pair);
    }
    pair[type] ??= stream;
    if (pair[type] !== stream) stream.destroy();
    const { data, error } = pair;
    if (data === undefined || error === undefined) return;
    pairs.delete(id);
    clearTimeout(pair.timer);
    error.resume();
    void forward(target, port, data, error);
  };
  const giveUp = (id: string): void => {
    const pair = pairs.get(id);
    pairs.delete(id);
    pair?.data?.destroy();
    pair?.error?.end("timed out waiting for streams");
  };
  const connection = new SpdyConnection(transport, {
    isServer: true,
    onStream,
    idleTimeoutMs: IDLE_TIMEOUT_MS,
  });
  return connection.closed.then(() => {
    for (const { timer } of pairs.values()) clearTimeout(timer);
  });
}

/**
 * Compat: the oldest clients don't number their requests, but open the error stream right before the other.
 */
function requestOf({ headers, id }: SpdyStream, type: "data" | "error"): string {
  return headers[REQUEST_HEADER] || `stream ${type === "error" ? id : id - 2}`;
}

/** One connection, from the client's pair of streams to the port. */
async function forward(target: ForwardTarget, port: number, data: Duplex, error: Duplex): Promise<void> {
  let failure: unknown;
  try {
    const socket = await target.connect(port);
    if (data.destroyed) socket.destroy();
    else failure = await joinStreams(data, socket);
    if (failure === undefined) await ended(data);
  } catch (refusal) {
    failure = refusal;
  }
  if (failure === undefined) {
    await ended(error);
    return;
  }
  const why = failure instanceof Error ? failure.message : String(failure);
  await ended(error, `error forwarding port ${port} to ${target.name}: ${why}`);
  data.destroy();
}
