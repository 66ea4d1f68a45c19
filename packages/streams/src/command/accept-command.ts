/**
 * The server side of exec and attach (remotecommand): negotiates a protocol and waits for the streams. Every
 * version that clients have used is supported: SPDY with v1 to v4, WebSockets with v1, v4 and v5.
 */
import type { Duplex } from "node:stream";
import { SpdyConnection } from "../spdy/spdy-connection.ts";
import type { SpdyStream } from "../spdy/spdy-stream.ts";
import { acceptSpdy, isWebSocketUpgrade, rejectUpgrade, type UpgradeRequest } from "../upgrade.ts";
import { acceptWebSocket, offeredProtocols } from "../web-socket/accept-web-socket.ts";
import { ChannelSocket } from "../web-socket/channel-socket.ts";
import { type CommandStatus, statusText } from "./command-status.ts";
import {
  CHANNEL,
  type CommandOptions,
  type CommandStreams,
  ended,
  STREAM_TYPE_HEADER,
} from "./command-streams.ts";
import { readSizes, type TerminalSize } from "./terminal-size.ts";

/** The kubelet's idle timeout and stream creation timeout. */
export const IDLE_TIMEOUT_MS: number = 4 * 60 * 60 * 1000;
const STREAMS_MS = 30_000;

/** The subprotocols on SPDY; v3 and v4 can resize, v4 reports exit codes. */
export const SPDY_COMMAND_PROTOCOLS: readonly string[] = [
  ...["v4.channel.k8s.io", "v3.channel.k8s.io", "v2.channel.k8s.io", "channel.k8s.io"],
];
const WEB_SOCKET_PROTOCOLS: readonly string[] = [
  ...["v5.channel.k8s.io", "v4.channel.k8s.io", "v4.base64.channel.k8s.io"],
  ...["channel.k8s.io", "base64.channel.k8s.io"],
];
const REPORTS_EXIT_CODES = /^v[45]\./;

/** Resolves with the streams; undefined if the client was rejected or did not open them. */
export function acceptCommand(
  upgrade: UpgradeRequest,
  options: CommandOptions,
  idleTimeoutMs: number = IDLE_TIMEOUT_MS,
): Promise<CommandStreams | undefined> {
  return isWebSocketUpgrade(upgrade.request.headers)
    ? acceptOverWebSocket(upgrade, options, idleTimeoutMs)
    : acceptOverSpdy(upgrade, options, idleTimeoutMs);
}

async function acceptOverWebSocket(
  upgrade: UpgradeRequest,
  options: CommandOptions,
  idleTimeoutMs: number,
): Promise<CommandStreams | undefined> {
  const offered = offeredProtocols(upgrade.request);
  const protocol = offered.length === 0 ? "" : offered.find((name) => WEB_SOCKET_PROTOCOLS.includes(name));
  if (protocol === undefined) {
    const sides = `[${offered.join(" ")}]; supports [${WEB_SOCKET_PROTOCOLS.join(" ")}]`;
    rejectUpgrade(upgrade, 403, `requested protocol(s) are not supported: ${sides}`);
    return undefined;
  }
  const webSocket = await acceptWebSocket(upgrade, protocol);
  if (webSocket === undefined) return undefined;
  const readable = [...(options.stdin ? [CHANNEL.STDIN] : []), CHANNEL.RESIZE];
  const socket = new ChannelSocket(webSocket, { protocol, readable, channels: 5, idleTimeoutMs });
  const [stdin, stdout, stderr, error, resize] = socket.channels;
  // Compat: an empty message on our first channel signals to clients that the connection is established.
  const first = options.stdout ? CHANNEL.STDOUT : options.stderr ? CHANNEL.STDERR : CHANNEL.ERROR;
  socket.send(first, Buffer.alloc(0), () => {});
  return new AcceptedCommand(socket, protocol, {
    stdin: options.stdin ? stdin : undefined,
    stdout: options.stdout ? stdout : undefined,
    stderr: options.stderr ? stderr : undefined,
    error: error!,
    resize,
  });
}

async function acceptOverSpdy(
  upgrade: UpgradeRequest,
  options: CommandOptions,
  idleTimeoutMs: number,
): Promise<CommandStreams | undefined> {
  const protocol = acceptSpdy(upgrade, SPDY_COMMAND_PROTOCOLS);
  if (protocol === undefined) return undefined;
  const canResize = /^v[34]\./.test(protocol);
  const wanted = [
    "error",
    ...(["stdin", "stdout", "stderr"] as const).filter((name) => options[name]),
    ...(options.tty && canResize ? ["resize"] : []),
  ];
  const streams = await streamsOf(upgrade, wanted, idleTimeoutMs);
  if (streams === undefined) return undefined;
  const { connection, byType } = streams;
  // Nobody writes to these, but their end has to be seen.
  for (const name of ["stdout", "stderr", "error"]) byType.get(name)?.resume();
  return new AcceptedCommand(connection, protocol, {
    stdin: byType.get("stdin"),
    stdout: byType.get("stdout"),
    stderr: byType.get("stderr"),
    error: byType.get("error")!,
    resize: byType.get("resize"),
  });
}

/** Waits until the client has opened all of them. */
function streamsOf({ socket }: UpgradeRequest, wanted: readonly string[], idleTimeoutMs: number) {
  const byType = new Map<string, SpdyStream>();
  return new Promise<{ connection: SpdyConnection; byType: Map<string, SpdyStream> } | undefined>(
    (resolve) => {
      const onStream = (stream: SpdyStream): void => {
        const type = stream.headers[STREAM_TYPE_HEADER] ?? "";
        if (!wanted.includes(type) || byType.has(type)) {
          stream.destroy();
          return;
        }
        byType.set(type, stream);
        if (byType.size === wanted.length) finish(true);
      };
      const connection = new SpdyConnection(socket, { isServer: true, onStream, idleTimeoutMs });
      const timer = setTimeout(() => finish(false), STREAMS_MS);
      const finish = (isWhole: boolean): void => {
        clearTimeout(timer);
        if (!isWhole) connection.close();
        resolve(isWhole ? { connection, byType } : undefined);
      };
      void connection.closed.then(() => finish(false));
    },
  );
}

interface NamedStreams {
  readonly stdin: Duplex | undefined;
  readonly stdout: Duplex | undefined;
  readonly stderr: Duplex | undefined;
  readonly error: Duplex;
  readonly resize: Duplex | undefined;
}

class AcceptedCommand implements CommandStreams {
  readonly stdin: Duplex | undefined;
  readonly stdout: Duplex | undefined;
  readonly stderr: Duplex | undefined;
  readonly closed: Promise<void>;
  readonly #connection: { close(): void };
  readonly #streams: NamedStreams;
  readonly #isJson: boolean;

  constructor(
    connection: { close(): void; readonly closed: Promise<void> },
    protocol: string,
    streams: NamedStreams,
  ) {
    this.#connection = connection;
    this.#streams = streams;
    this.#isJson = REPORTS_EXIT_CODES.test(protocol);
    this.stdin = streams.stdin;
    this.stdout = streams.stdout;
    this.stderr = streams.stderr;
    this.closed = connection.closed;
  }

  onResize(listener: (size: TerminalSize) => void): void {
    if (this.#streams.resize !== undefined) readSizes(this.#streams.resize, listener);
  }

  async finish(status: CommandStatus): Promise<void> {
    const { stdin, stdout, stderr, error } = this.#streams;
    await Promise.race([Promise.all([ended(stdout), ended(stderr)]), this.closed]);
    await Promise.race([ended(error, statusText(status, this.#isJson)), this.closed]);
    stdin?.resume();
    this.#connection.close();
  }
}
