/**
 * A ballast for the store's thread. Beside a large API heap the growth factor is small, and V8 would collect
 * the thread's 14 MB after every 300 pod writes. A buffer that is never touched counts towards the size that
 * the factor multiplies, and takes no physical memory.
 */
import { BroadcastChannel } from "node:worker_threads";

const CHANNEL = "quorate:heap-ballast";
/** With a factor of 20 to 60 %, room for 30 to 90 MB of garbage. */
const BALLAST_BYTES = 128 << 20;

/** Tells the threads that called `holdBallastOnRequest` whether to hold one. */
export function requestBallast(isWanted: boolean): void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.postMessage(isWanted);
  channel.close();
}

/** Keeps no thread alive. */
export function holdBallastOnRequest(): void {
  let ballast: ArrayBuffer | undefined;
  const channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = ({ data: isWanted }) => {
    ballast = isWanted ? (ballast ?? new ArrayBuffer(BALLAST_BYTES)) : undefined;
  };
  channel.unref();
}
