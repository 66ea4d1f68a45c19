/** A cluster worker that listens and takes no connection: its event loop stands still until it is killed. */
import { createServer } from "node:net";

const LIFE_MS = 20_000;

function standStill(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LIFE_MS);
  process.exit(1);
}

// The primary is told of the port after this callback.
createServer().listen(0, "127.0.0.1", () => setImmediate(standStill));
