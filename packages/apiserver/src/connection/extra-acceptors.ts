/**
 * Node accepts one connection per turn of the event loop and file descriptor: twenty a second on a server
 * whose turns take 50 ms. Duplicates of the listening socket accept as many more. Node has no `dup`, but a
 * socket that another process sends back arrives as a new descriptor.
 */
import { type ChildProcess, type SendHandle, spawn } from "node:child_process";
import cluster from "node:cluster";
import { createServer, type Server } from "node:net";
import { messageOf } from "@quorate/base";
import { processDescriptors } from "@quorate/base/file-descriptors";

/**
 * Thousands of connections must be accepted faster than their handshakes start, or they queue in the kernel
 * after all. A low limit of open files allows no such crowd, and has no descriptors to spare.
 */
const DUPLICATES = { few: 15, many: 63, manyFromClients: 2_048 } as const;
const SEND_BACK = `process.on("message", (left, socket) => {
  const next = () => (left-- > 0 ? process.send("", socket, next) : process.disconnect());
  next();
});`;
const SPAWN_TIMEOUT_MS = 30_000;

/** Accepts further connections for a listening server, which gets them as its own `connection` events. */
export class ExtraAcceptors {
  readonly #server: Server;
  readonly #backlog: number;
  readonly #warn: (message: string) => void;
  readonly #acceptors: Server[] = [];
  #child: ChildProcess | undefined;
  /** The child holds the port until then. */
  #childEnded: Promise<unknown> | undefined;
  #isStarted = false;
  #isClosed = false;

  constructor(server: Server, backlog: number, warn: (message: string) => void) {
    this.#warn = warn;
    this.#server = server;
    this.#backlog = backlog;
  }

  /** Acts once. If no process can be started, it warns, and the server goes on by itself. */
  start(): void {
    const socket = (this.#server as { _handle?: SendHandle })._handle;
    if (this.#isStarted || this.#isClosed || !socket) return;
    // An API worker does not accept: its connections are handed to it.
    if (cluster.isWorker || process.platform === "win32") return;
    this.#isStarted = true;
    try {
      this.#child = spawn(process.execPath, ["-e", SEND_BACK], {
        env: { ...process.env, NODE_OPTIONS: "" },
        stdio: ["ignore", "ignore", "ignore", "ipc"],
        timeout: SPAWN_TIMEOUT_MS,
      });
      this.#childEnded = new Promise((resolve) => this.#child!.on("error", () => {}).on("close", resolve));
      this.#child.on("close", (code, signal) => this.#ended(`it ended with ${signal ?? `code ${code}`}`));
      this.#child.on("message", (_, duplicate) => duplicate && this.#listenOn(duplicate));
      const mayBeMany = processDescriptors().clientsMax >= DUPLICATES.manyFromClients;
      this.#child.send(mayBeMany ? DUPLICATES.many : DUPLICATES.few, socket);
    } catch (error) {
      if (this.#child) this.#child.kill();
      else this.#ended(messageOf(error));
    }
  }

  #ended(how: string): void {
    if (this.#isClosed || this.#acceptors.length > 0) return;
    this.#warn(
      `a child process of ${process.execPath} could not duplicate the listening socket (${how}): ` +
        "hundreds of clients that reconnect at once will wait for seconds. Let the server start one process",
    );
  }

  #listenOn(duplicate: object): void {
    const acceptor = createServer((socket) => this.#server.emit("connection", socket));
    // The server's own descriptor meets the same errors, and reports them.
    acceptor.on("error", () => {}).listen(duplicate, this.#backlog);
    if (this.#isClosed) acceptor.close();
    else this.#acceptors.push(acceptor);
  }

  /** Stops accepting; resolves when the connections that were accepted here have closed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#child?.kill();
    const closed = this.#acceptors.splice(0).map((one) => new Promise((resolve) => one.close(resolve)));
    await Promise.all([...closed, this.#childEnded]);
  }
}
