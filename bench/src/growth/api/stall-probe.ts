/**
 * Loaded into the server with `--import`. To each line on the socket GROWTH_PROBE it responds with
 * the CPU time of the process, and with the most CPU time that the main thread has spent between two turns of
 * its event loop since the line before. CPU time, unlike the wall clock, does not depend on other processes.
 */
import { createServer } from "node:net";
import { isMainThread } from "node:worker_threads";

const TICK_MS = 2;

const msOf = ({ user, system }: NodeJS.CpuUsage): number => (user + system) / 1000;

if (isMainThread) {
  let lastMs = 0;
  let stallMs = 0;
  const tick = (): void => {
    const nowMs = msOf(process.threadCpuUsage());
    stallMs = Math.max(stallMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  setInterval(tick, TICK_MS).unref();
  const server = createServer((socket) => {
    socket.unref().on("error", () => socket.destroy());
    socket.on("data", () => {
      tick();
      socket.write(JSON.stringify({ cpuMs: msOf(process.cpuUsage()), stallMs }));
      stallMs = 0;
    });
  });
  server.listen(process.env.GROWTH_PROBE).unref();
}
