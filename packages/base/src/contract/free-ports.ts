/** Free ports for test processes that can't report which port they bound. */
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { createServer } from "node:net";

const HOST = "127.0.0.1";
/** Below the ephemeral port range, from which any outbound connection could take one meanwhile. */
const PORTS = { start: 16_000, end: 32_000 };
const TRIES_MAX = 100;

/**
 * A port's user may not listen yet, or be restarting, while other test processes look for ports. The UDP port
 * of the same number is the lock between them, which the kernel releases when this process ends.
 */
function reserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket("udp4").unref();
    socket.once("error", () => socket.close(() => resolve(false)));
    socket.bind(port, HOST, () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });
}

/** Consecutive TCP ports of loopback that are free. No other caller gets them while this process runs. */
export async function freePorts(count: number): Promise<number[]> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const first = randomInt(PORTS.start, PORTS.end - count);
    const ports = Array.from({ length: count }, (_, at) => first + at);
    const taken = await Promise.all(ports.map(async (port) => (await reserve(port)) && isFree(port)));
    if (taken.every(Boolean)) return ports;
  }
  throw new Error(`no ${count} ports in a row are free on ${HOST}: end what listens there`);
}

/** The first of `count` such ports. */
export async function freeBasePort(count: number): Promise<number> {
  return (await freePorts(count))[0]!;
}
