/** Preloaded into every thread of a member: starts and stops V8's CPU profiler for ThreadProfiler. */
import { Session } from "node:inspector/promises";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { threadId } from "node:worker_threads";

const socket = connect(process.env.QUORATE_BENCH_PROFILER).unref();
const session = new Session();
session.connect();
createInterface(socket)
  .on("error", () => {})
  .on("line", async (command) => {
    await session.post("Profiler.enable");
    // A thread that began after the start has no profile.
    const result = await session.post(`Profiler.${command}`).catch(() => ({}));
    socket.write(`${JSON.stringify({ thread: `process-${process.pid}-thread-${threadId}`, ...result })}\n`);
  });
