/**
 * Node accepts one connection per turn of the event loop and file descriptor: twenty a second on a server
 * whose turns take 50 ms. Duplicates of the listening socket accept as many more. Node has no `dup`, but a
 * socket that another process sends back arrives as a new descriptor.
 */
import { type ChildProcess, type SendHandle, spawn } from "node:child_process";
import cluster from "node:cluster";
import { createServer, type Server } from "node:net";

const DUPLICATES = 15;
const SEND_BACK = `process.on("message", (left, socket) => {
  const next = () => (left-- > 0 ? process.send("", socket, next) : process.disconnect());
  next();
});`;
const SPAWN_TIMEOUT_MS = 30_000;

/** Accepts further connections for a listening server, which gets them as its own `connection` events. */
export class ExtraAcceptors {
  readonly #server: Server;
  readonly #backlog: number;
  readonly #acceptors: Server[] = [];
  #child: ChildProcess | undefined;
  #isStarted = false;
  #isClosed = false;

  constructor(server: Server, backlog: number) {
    this.#server = server;
    this.#backlog = backlog;
  }

  /** Acts once. If no process can be started, the server goes on by itself. */
  start(): void {
    const socket = (this.#server as { _handle?: SendHandle })._handle;
    // An API worker does not accept: its connections are handed to it.
    if (this.#isStarted || !socket || cluster.isWorker || process.platform === "win32") return;
    this.#isStarted = true;
    try {
      this.#child = spawn(process.execPath, ["-e", SEND_BACK], {
        env: { ...process.env, NODE_OPTIONS: "" },
        stdio: ["ignore", "ignore", "ignore", "ipc"],
        timeout: SPAWN_TIMEOUT_MS,
      });
      this.#child.on("error", () => {});
      this.#child.on("message", (_, duplicate) => duplicate && this.#listenOn(duplicate));
      this.#child.send(DUPLICATES, socket);
    } catch {
      this.#child?.kill();
    }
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
    this.#isStarted = true;
    this.#isClosed = true;
    this.#child?.kill();
    await Promise.all(this.#acceptors.splice(0).map((one) => new Promise((resolve) => one.close(resolve))));
  }
}
