/**
 * Leaves the marking of a large heap to V8's helper threads. V8 wants every marking done in half a second,
 * and makes the main thread work off what is late: with the heap of 5,000 kubelets no request is served for a
 * second or two.
 */
import { readdirSync, readFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import { setFlagsFromString } from "node:v8";

/**
 * Two helper threads on the main thread's core then leave it nine tenths. With two thirds it falls behind a
 * large cluster's requests for as long as the marking lasts.
 */
const NICENESS = 13;

/** For the rest of the process's life. */
export function markInBackground(): void {
  // Marking then follows no clock. Set after the start, the flag implies no others: it seeds nothing.
  setFlagsFromString("--predictable");
  // Scavenges go on during the marking, as in Node 20. Otherwise the young generation grows for all those
  // seconds, by hundreds of megabytes, and the final pause has to copy half of it.
  setFlagsFromString("--no-separate-gc-phases");
  // After 100 s without a full collection V8 would make one that compacts all it can, in one long pause.
  setFlagsFromString("--no-memory-reducer-favors-memory");
  try {
    const niceness = Math.min(19, getPriority() + NICENESS);
    for (const thread of readdirSync("/proc/self/task")) {
      const name = readFileSync(`/proc/self/task/${thread}/comm`, "latin1");
      if (name.includes("V8Worker")) setPriority(Number(thread), niceness);
    }
  } catch {
    // Only Linux gives threads a priority. Without it they slow requests down where cores are few.
  }
}
