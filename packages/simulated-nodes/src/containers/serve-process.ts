/** Connects a client to a process's streams until the process exits or the client disconnects. */
import { setTimeout as delay } from "node:timers/promises";
import { type CommandStreams, exitStatus } from "@quorate/streams";
import type { ContainerProcess } from "./container-process.ts";

/** How long a process may take to end once its client has gone. */
const FAREWELL_MS = 2_000;

/** Resolves with the exit code, after it was sent to the client. */
export async function serveProcess(process: ContainerProcess, streams: CommandStreams): Promise<number> {
  const { stdin, stdout, stderr } = streams;
  if (stdin === undefined) process.stdin.end();
  else {
    stdin.pipe(process.stdin);
    // What the process does not read any more must not hold up the rest of the connection.
    process.stdin.once("close", () => stdin.resume());
  }
  if (stdout === undefined) process.stdout.resume();
  else process.stdout.pipe(stdout);
  if (stderr === undefined) process.stderr.resume();
  else process.stderr.pipe(stderr);
  streams.onResize((size) => void process.resize(size));
  let isOver = false;
  void streams.closed.then(async () => {
    if (isOver) return;
    process.signal("SIGHUP");
    await delay(FAREWELL_MS, undefined, { ref: false });
    if (!isOver) process.signal("SIGKILL");
  });
  const code = await process.ended;
  isOver = true;
  await streams.finish(exitStatus(code));
  return code;
}
