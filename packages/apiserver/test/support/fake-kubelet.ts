/**
 * What a kubelet says, without one: exec answers in capitals and ends with 3, port 80 echoes, logs say what
 * they were asked for. `speaks` are the protocols that it takes.
 */
import { once } from "node:events";
import { createServer } from "node:https";
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from "node:net";
import { buffer, text } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";
import {
  acceptCommand,
  acceptForward,
  exitStatus,
  rejectUpgrade,
  type UpgradeRequest,
} from "@quorate/streams";
import type { KeyPair } from "./certificates.ts";

export interface FakeKubelet {
  readonly port: number;
  /** Upgrades and requests as they came: protocol, method, URL. */
  readonly asked: string[];
  /** The common names of certificates that were shown. */
  readonly clients: Set<string>;
  /** Resolves with all input of the next command that is started; "" if it never gets its streams. */
  nextInput(): Promise<string>;
  /** Ends the connections that are open. */
  cut(): void;
  close(): void;
}

export async function startFakeKubelet(
  { cert, key }: KeyPair,
  ca: string,
  speaks: readonly string[],
): Promise<FakeKubelet> {
  const echo = createTcpServer({ allowHalfOpen: true }, async (socket) => socket.end(await buffer(socket)));
  echo.listen(0, "127.0.0.1");
  await once(echo, "listening");
  const target = {
    name: "pod p",
    async connect(port: number) {
      if (port !== 80) throw new Error("connection refused");
      const socket = connect({ port: (echo.address() as AddressInfo).port, allowHalfOpen: true });
      await once(socket, "connect");
      return socket;
    },
  };
  const asked: string[] = [];
  const clients = new Set<string>();
  const sockets = new Set<Socket>();
  const used = new WeakSet<Socket>();
  let onInput = (_input: string): void => {};
  const server = createServer({ cert, key, ca, requestCert: true, rejectUnauthorized: false });
  server.on("secureConnection", (socket) => {
    clients.add(String(socket.getPeerCertificate().subject?.CN));
    sockets.add(socket);
    socket.on("error", () => {});
  });
  server.on("request", (request, response) => {
    asked.push(`${request.method} ${request.url}`);
    const isReused = used.has(request.socket);
    used.add(request.socket);
    if (isReused && request.url?.includes("/closing")) request.socket.destroy();
    else if (request.url?.includes("/broken")) response.writeHead(500).end("no such luck");
    else if (request.url?.includes("/missing")) response.writeHead(404).end("gone");
    else if (request.url?.includes("follow=true")) response.write("first\n");
    else response.end(`said to ${request.url}\n`);
  });
  server.on("upgrade", async (request, socket, head) => {
    const upgrade: UpgradeRequest = { request, socket: socket as Socket, head };
    const protocol = String(request.headers.upgrade).toLowerCase();
    asked.push(`${protocol} ${request.method} ${request.url}`);
    if (!speaks.includes(protocol)) return rejectUpgrade(upgrade, 400, `no ${protocol} here`);
    const { pathname, searchParams } = new URL(request.url!, "https://kubelet");
    if (pathname.startsWith("/portForward")) return acceptForward(upgrade, target);
    const has = (name: string) => searchParams.get(name) === "1";
    const options = { stdin: has("input"), stdout: has("output"), stderr: has("error"), tty: has("tty") };
    const streams = await acceptCommand(upgrade, options);
    if (streams === undefined) return onInput("");
    if (searchParams.get("command") === "hang") return;
    const heard = streams.stdin === undefined ? "" : await text(streams.stdin);
    onInput(heard);
    streams.stdout?.write(heard.toUpperCase());
    streams.stderr?.write(searchParams.getAll("command").join("|"));
    await streams.finish(exitStatus(3));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const cut = () => {
    for (const socket of sockets) (socket as TLSSocket).destroy();
  };
  return {
    port: (server.address() as AddressInfo).port,
    asked,
    clients,
    nextInput: () =>
      new Promise((resolve) => {
        onInput = resolve;
      }),
    cut,
    close: () => {
      cut();
      server.close();
      echo.close();
    },
  };
}
