/** Free ports for test processes that can't report which port they bound. */
import { randomInt } from "node:crypto";
import { createServer } from "node:net";

/** Below the ephemeral port range, from which any outbound connection could take one meanwhile. */
const PORTS = { start: 16_000, end: 32_000 };
const TRIES_MAX = 100;
/** Those that this process has handed out: their users may not listen yet. */
const given = new Set<number>();

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/** Consecutive ports of loopback that were free a moment ago. */
export async function freePorts(count: number): Promise<number[]> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const first = randomInt(PORTS.start, PORTS.end - count);
    const ports = Array.from({ length: count }, (_, at) => first + at);
    if (ports.some((port) => given.has(port))) continue;
    for (const port of ports) given.add(port);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return ports;
  }
  throw new Error(`no ${count} ports in a row are free on 127.0.0.1: end what listens there`);
}
