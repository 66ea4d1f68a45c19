/**
 * The kubelet API of a simulated node, over HTTPS: logs, exec, attach and port forwarding, for API servers.
 * The paths are the kubelet's:
 *
 *   /containerLogs/NAMESPACE/POD/CONTAINER      /exec/NAMESPACE/POD[/UID]/CONTAINER
 *   /portForward/NAMESPACE/POD[/UID]            /attach/NAMESPACE/POD[/UID]/CONTAINER
 */
import { constants } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { TLSSocket } from "node:tls";
import { type Log, messageOf } from "@quorate/base";
import {
  acceptCommand,
  acceptForward,
  type CommandOptions,
  rejectUpgrade,
  type UpgradeRequest,
} from "@quorate/streams";
import { serveProcess } from "../containers/serve-process.ts";
import type { KnownContainer, PodRunner } from "../pods/pod-runner.ts";
import type { KubeletAuthorizer } from "./kubelet-authorizer.ts";
import { readLogRequest } from "./log-request.ts";
import { podPorts } from "./pod-ports.ts";

/** The server's pods, certificates (PEM) and authorizer. */
export interface KubeletServerOptions {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  readonly tls: { readonly cert: string; readonly key: string; readonly clientCa: string };
  readonly nodeName: string;
  readonly runsCommands: boolean;
  readonly authorizer: KubeletAuthorizer;
  readonly log: Log;
  find(namespace: string, name: string): PodRunner | undefined;
}

class HttpError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

interface Target {
  readonly action: string;
  readonly runner: PodRunner;
  readonly container: string;
  readonly query: URLSearchParams;
}

/** Bound: the same as the API server's. The command of an exec is in the URL. */
const HEAD_BYTES_MAX = 1 << 20;

/** Owns the port and its connections. */
export class KubeletServer {
  readonly #options: KubeletServerOptions;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  constructor(options: KubeletServerOptions) {
    this.#options = options;
    const { cert, key, clientCa } = options.tls;
    const settings = {
      cert,
      key,
      ca: clientCa,
      requestCert: true,
      rejectUnauthorized: false,
      // Safety: a socket stays `authorized` when a renegotiation brings another certificate.
      secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
      noDelay: true,
      maxHeaderSize: HEAD_BYTES_MAX,
    };
    this.#server = createServer(settings, (request, response) => void this.#handle(request, response));
    this.#server.on("upgrade", (request, socket, head) => {
      void this.#switch({ request, socket: socket as Socket, head });
    });
    this.#server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
    });
    this.#server.on("tlsClientError", () => {});
  }

  /** Resolves with the port. */
  async listen(): Promise<number> {
    this.#server.listen(this.#options.port, this.#options.host);
    await once(this.#server, "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      if (request.url === "/healthz") {
        response.end("ok");
        return;
      }
      await this.#requireRight(request);
      const target = this.#targetOf(request);
      if (target.action !== "containerLogs") throw new HttpError(400, "Upgrade request required");
      await this.#sendLog(target, response);
    } catch (error) {
      if (response.headersSent) response.destroy();
      else response.writeHead(statusOf(error), { "content-type": "text/plain" }).end(messageOf(error));
    }
  }

  async #switch(upgrade: UpgradeRequest): Promise<void> {
    const { request, socket } = upgrade;
    socket.on("error", () => socket.destroy());
    try {
      await this.#requireRight(request);
      const target = this.#targetOf(request);
      const { runner, action } = target;
      const { nodeName, runsCommands } = this.#options;
      if (action === "portForward") await acceptForward(upgrade, podPorts(runner, nodeName, runsCommands));
      else if (action === "exec" || action === "attach") await this.#serveCommand(upgrade, target);
      else throw new HttpError(400, `${action} does not switch protocols`);
    } catch (error) {
      this.#options.log("debug", "a stream of a pod has failed", {
        path: request.url,
        why: messageOf(error),
      });
      if (socket.bytesWritten === 0 || error instanceof HttpError)
        rejectUpgrade(upgrade, statusOf(error), messageOf(error));
      else socket.destroy();
    }
  }

  async #serveCommand(upgrade: UpgradeRequest, { action, runner, container, query }: Target): Promise<void> {
    const known = requireContainer(runner, container);
    const has = (name: string): boolean => query.get(name) === "1";
    const tty = has("tty");
    const options: CommandOptions = {
      stdin: has("input"),
      stdout: has("output"),
      stderr: has("error") && !tty,
      tty,
    };
    if (!options.stdin && !options.stdout && !options.stderr) {
      throw new HttpError(400, "you must specify at least 1 of stdin, stdout, stderr");
    }
    if (known.record.state.is !== "running" || known.run === undefined) {
      throw new HttpError(500, `container not found ("${container}"): it does not run`);
    }
    const streams = await acceptCommand(upgrade, options);
    if (streams === undefined) return;
    if (action === "attach") await known.run.attach(streams);
    else await serveProcess(await runner.startProcess(container, query.getAll("command"), tty), streams);
  }

  async #sendLog({ runner, container, query }: Target, response: ServerResponse): Promise<void> {
    const { record, log, previousLog } = requireContainer(runner, container);
    const isPrevious = query.get("previous") === "true";
    const wanted = isPrevious ? previousLog : log;
    const { name } = runner.pod.metadata;
    if (wanted === undefined && isPrevious) {
      throw new HttpError(400, `previous terminated container "${container}" in pod "${name}" not found`);
    }
    if (wanted === undefined) {
      const why = record.state.is === "waiting" ? record.state.reason : "ContainerCreating";
      throw new HttpError(400, `container "${container}" in pod "${name}" is waiting to start: ${why}`);
    }
    const left = new AbortController();
    response.once("close", () => left.abort());
    response.writeHead(200, { "content-type": "text/plain" });
    response.flushHeaders();
    const pieces = Readable.from(wanted.read(readLogRequest(query), left.signal), { objectMode: false });
    await pipeline(pieces, response).catch(() => response.destroy());
  }

  async #requireRight({ socket, method = "GET" }: IncomingMessage): Promise<void> {
    const denial = await this.#options.authorizer.denialOf(socket as TLSSocket, method);
    if (denial !== undefined) throw new HttpError(denial.status, denial.text);
  }

  #targetOf({ url = "/" }: IncomingMessage): Target {
    const { pathname, searchParams: query } = new URL(url, "https://node");
    const [action = "", namespace = "", pod = "", ...rest] = pathname
      .slice(1)
      .split("/")
      .map(decodeURIComponent);
    if (!["containerLogs", "exec", "attach", "portForward"].includes(action)) {
      throw new HttpError(404, "404 page not found");
    }
    const runner = this.#options.find(namespace, pod);
    if (runner === undefined) throw new HttpError(404, `pod "${pod}" does not exist`);
    return { action, runner, container: rest.at(-1) ?? "", query };
  }
}

function requireContainer(runner: PodRunner, name: string): KnownContainer {
  const found = runner.containers.get(name);
  if (found !== undefined) return found;
  throw new HttpError(404, `container ${name} not found in pod ${runner.pod.metadata.name}`);
}

function statusOf(error: unknown): number {
  return error instanceof HttpError ? error.status : 500;
}
