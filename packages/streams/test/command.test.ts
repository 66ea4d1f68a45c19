import { once } from "node:events";
import { text } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { WebSocket } from "ws";
import {
  acceptCommand,
  ChannelSocket,
  type CommandOptions,
  exitStatus,
  openCommand,
  readCommandOptions,
  readStatus,
  requestUpgrade,
  SpdyConnection,
  sizeText,
  type TerminalSize,
} from "../src/index.ts";
import { upgradeServer } from "./support/upgrade-server.ts";

const ALL: CommandOptions = { stdin: true, stdout: true, stderr: true, tty: false };

/** Says in capitals what it hears, then how often the terminal's size came; ends with 3. */
function shouting(t: ExecutionContext, options: CommandOptions = ALL): Promise<number> {
  return upgradeServer(t, async (upgrade) => {
    const streams = await acceptCommand(upgrade, options);
    if (streams === undefined) return;
    const sizes: TerminalSize[] = [];
    streams.onResize((size) => sizes.push(size));
    const heard = await text(streams.stdin!);
    streams.stdout!.write(heard.toUpperCase());
    streams.stderr?.write(JSON.stringify(sizes));
    await streams.finish(exitStatus(3));
  });
}

async function spdyClient(port: number, protocols: string): Promise<SpdyConnection> {
  const headers = { connection: "Upgrade", upgrade: "SPDY/3.1", "x-stream-protocol-version": protocols };
  const answer = await requestUpgrade({ isPlain: true, port, method: "POST", headers, path: "/" });
  if (!answer.isAgreed) throw new Error(`${answer.response.statusCode}: ${await text(answer.response)}`);
  return new SpdyConnection(answer.socket, { isServer: false });
}

test("a command over SPDY has its streams and tells its exit code", async (t) => {
  const port = await shouting(t);
  const connection = await spdyClient(port, "v9.channel.k8s.io, v4.channel.k8s.io, v3.channel.k8s.io");
  const command = await openCommand(connection, ALL);
  command.stdin!.end("quiet words");
  const [stdout, stderr, error] = await Promise.all([
    text(command.stdout!),
    text(command.stderr!),
    text(command.error),
  ]);
  t.deepEqual([stdout, stderr], ["QUIET WORDS", "[]"]);
  t.deepEqual(readStatus(error)?.details?.causes, [{ reason: "ExitCode", message: "3" }]);
  await connection.closed;
});

test("old SPDY protocols report a failure as text, and unknown ones are rejected", async (t) => {
  const port = await shouting(t);
  const connection = await spdyClient(port, "v2.channel.k8s.io");
  const command = await openCommand(connection, ALL);
  command.stdin!.end();
  t.is(await text(command.error), "command terminated with non-zero exit code: exit status 3");
  await t.throwsAsync(spdyClient(port, "v9.channel.k8s.io"), {
    message: /^403: .*client supports \[v9.channel.k8s.io\], server accepts \[v4/,
  });
  await t.throwsAsync(spdyClient(port, ""), { message: /^400: / });
});

for (const protocol of ["v5.channel.k8s.io", "v4.channel.k8s.io", "v4.base64.channel.k8s.io", ""]) {
  test(`a command over a WebSocket (${protocol || "no protocol"})`, async (t) => {
    // Only version 5 can end a channel: the others are cut off by the end of what is read.
    const port = await upgradeServer(t, async (upgrade) => {
      const streams = (await acceptCommand(upgrade, ALL))!;
      const sized = new Promise<TerminalSize>((resolve) => streams.onResize(resolve));
      const [heard] = (await once(streams.stdin!, "data")) as [Buffer];
      const { width, height } = await sized;
      if (protocol.startsWith("v5")) await text(streams.stdin!);
      streams.stdout!.write(`${heard.toString().toUpperCase()} ${width}x${height}`);
      await streams.finish(exitStatus(0));
    });
    const webSocket = new WebSocket(`ws://127.0.0.1:${port}/`, protocol === "" ? [] : [protocol]);
    const socket = new ChannelSocket(webSocket, {
      protocol,
      readable: [1, 2, 3],
      channels: 5,
      isClient: true,
    });
    const [stdin, stdout, , error, resize] = socket.channels;
    await once(webSocket, "open");
    t.is(webSocket.protocol, protocol);
    resize!.write(sizeText({ width: 80, height: 24 }));
    stdin!.end("words");
    t.is(await text(stdout!), "WORDS 80x24");
    const last = await text(error!);
    t.is(last, protocol.startsWith("v") ? '{"metadata":{},"status":"Success"}' : "");
    await socket.closed;
  });
}

test("a WebSocket without a known protocol is rejected", async (t) => {
  const port = await shouting(t);
  const webSocket = new WebSocket(`ws://127.0.0.1:${port}/`, ["v7.channel.k8s.io"]);
  const [error] = (await once(webSocket, "error")) as [Error];
  t.regex(error.message, /403/);
});

test("a command whose client goes away is told so, and its input ends", async (t) => {
  let port = 0;
  const gone = new Promise<string>((resolve) => {
    void upgradeServer(t, async (upgrade) => {
      const streams = (await acceptCommand(upgrade, ALL))!;
      const heard = await text(streams.stdin!);
      await streams.closed;
      resolve(heard);
    }).then((open) => {
      port = open;
    });
  });
  while (port === 0) await new Promise(setImmediate);
  const webSocket = new WebSocket(`ws://127.0.0.1:${port}/`, ["v4.channel.k8s.io"]);
  await once(webSocket, "open");
  webSocket.send(Buffer.from("\0half a wor"), () => webSocket.terminate());
  t.is(await gone, "half a wor");
});

test("what a command is connected to is read from the query", (t) => {
  const read = (query: string) => readCommandOptions(new URLSearchParams(query));
  t.deepEqual(read("stdin=1&stdout=1"), { stdin: true, stdout: true, stderr: false, tty: false });
  t.deepEqual(read("stdout=true&stderr=1&tty=1"), { stdin: false, stdout: true, stderr: false, tty: true });
  t.is(read("tty=1&stdin=0"), undefined);
});
