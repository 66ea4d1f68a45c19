/**
 * Translates between a client that speaks the newest WebSocket remote command protocol and a kubelet that
 * speaks only SPDY. Each stream is piped to its counterpart, so that a slow reader stalls only its own
 * stream.
 */
import type { Readable, Writable } from "node:stream";
import { finished } from "node:stream/promises";
import { messageOf } from "@quorate/base";
import {
  acceptWebSocket,
  CHANNEL,
  ChannelSocket,
  type CommandOptions,
  ended,
  exitStatus,
  failureStatus,
  IDLE_TIMEOUT_MS,
  type OpenedCommand,
  openCommand,
  PROTOCOL_VERSION_HEADER,
  readStatus,
  SPDY_COMMAND_PROTOCOLS,
  SpdyConnection,
  statusText,
} from "@quorate/streams";
import type { ResourceRequest } from "../resource-request.ts";
import type { Kubelet } from "./kubelets.ts";
import { headerOf, requestSpdy } from "./open-tunnel.ts";

/** kube-apiserver's. */
const PING_MS = 5_000;
/** Bound: the size of a kubelet's exit status message. */
const STATUS_BYTES_MAX = 64 * 1024;
/** Bound: how long a command may take to read the input that its client has left behind. */
const INPUT_MS = 30_000;

/** The options negotiated with the client. */
export interface TranslatedCommand {
  readonly options: CommandOptions;
  readonly protocol: string;
}

/** Resolves when the command has ended and the client has its status, or either side is gone. */
export async function translateCommand(
  request: ResourceRequest,
  kubelet: Kubelet,
  path: string,
  { options, protocol }: TranslatedCommand,
): Promise<void> {
  const agreed = await requestSpdy(request, kubelet, path, SPDY_COMMAND_PROTOCOLS);
  if (agreed === undefined) return;
  const { socket, head } = agreed;
  if (head.length > 0) socket.unshift(head);
  const connection = new SpdyConnection(socket, { isServer: false, pingEveryMs: PING_MS });
  const { exchange } = request;
  const client = exchange.switchProtocol();
  const webSocket = client && (await acceptWebSocket(client, protocol));
  if (webSocket === undefined) {
    connection.close();
    return;
  }
  const readable = [...(options.stdin ? [CHANNEL.STDIN] : []), CHANNEL.RESIZE];
  const channels = new ChannelSocket(webSocket, {
    protocol,
    readable,
    channels: 5,
    idleTimeoutMs: IDLE_TIMEOUT_MS,
  });
  // Safety: client-go takes a close without a status for success.
  const stopped = Promise.withResolvers<never>();
  exchange.endWell = () => stopped.reject(new Error("the API server is shutting down"));
  // Compat: an empty message on the first channel of ours tells clients that the connection is established.
  channels.send(options.stdout ? CHANNEL.STDOUT : CHANNEL.ERROR, Buffer.alloc(0), () => {});
  const reportsSuccess = headerOf(agreed, PROTOCOL_VERSION_HEADER) === SPDY_COMMAND_PROTOCOLS[0];
  const ran = run(connection, channels, options, reportsSuccess);
  const status = await Promise.race([ran, stopped.promise]).catch((error: unknown) =>
    statusText(failureStatus(messageOf(error)), true),
  );
  await Promise.race([ended(channels.channels[CHANNEL.ERROR], status), channels.closed]);
  channels.close();
  connection.close();
  await Promise.all([channels.closed, connection.closed]);
}

/** Resolves with the final status for the client. */
async function run(
  connection: SpdyConnection,
  { channels, closed }: ChannelSocket,
  options: CommandOptions,
  reportsSuccess: boolean,
): Promise<string> {
  const command: OpenedCommand = await openCommand(connection, options);
  const { stdin, stdout, stderr, resize, error } = command;
  if (stdin !== undefined) channels[CHANNEL.STDIN]!.pipe(stdin);
  void closed.then(() => inputSent(stdin)).then(() => connection.close());
  if (resize !== undefined) channels[CHANNEL.RESIZE]!.pipe(resize);
  else channels[CHANNEL.RESIZE]!.resume();
  const [said] = await Promise.all([
    lastWord(error),
    passed(stdout, channels[CHANNEL.STDOUT]!, closed),
    passed(stderr, channels[CHANNEL.STDERR]!, closed),
  ]);
  if (readStatus(said) !== undefined) return said;
  // Older kubelets report a failure as plain text, and nothing on success.
  if (said === "" && !reportsSuccess) return statusText(exitStatus(0), true);
  return statusText(failureStatus(said || "the kubelet ended the connection before the command"), true);
}

/** Resolves when all of the kubelet's output has reached the client, or the client has gone. */
async function passed(from: Readable | undefined, to: Writable, closed: Promise<void>): Promise<void> {
  if (from === undefined) return;
  from.pipe(to);
  await Promise.race([finished(to, { readable: false }).catch(() => {}), closed]);
}

/** Compat: clients copy a file into a container by sending it and closing, without awaiting the status. */
async function inputSent(stdin: Writable | undefined): Promise<void> {
  if (stdin === undefined) return;
  await finished(stdin, { readable: false, signal: AbortSignal.timeout(INPUT_MS) }).catch(() => {});
}

async function lastWord(error: Readable): Promise<string> {
  let said = "";
  for await (const piece of error) {
    if (said.length < STATUS_BYTES_MAX) said += String(piece);
  }
  return said;
}
