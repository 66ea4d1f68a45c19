/**
 * Closes the connections that were on their way to an API worker when it died. `node:cluster` holds each
 * until the worker replies, so the client would wait for good. None is passed to another worker, since the
 * dead one may have read from it.
 */
import type { Worker } from "node:cluster";

interface ClusterMessage {
  readonly act?: string;
  readonly seq?: number;
  /** The `seq` that this replies to. */
  readonly ack?: number;
}

interface AcceptedHandle {
  close(): void;
}

/** Call it before the worker listens. */
export function closeLostHandovers(worker: Worker): void {
  const child = worker.process;
  const { send } = child;
  const unanswered = new Map<number | undefined, AcceptedHandle>();
  child.send = (message: ClusterMessage, ...rest: unknown[]) => {
    if (message.act === "newconn") unanswered.set(message.seq, rest[0] as AcceptedHandle);
    return Reflect.apply(send, child, [message, ...rest]);
  };
  child.on("internalMessage", ({ ack }: ClusterMessage) => unanswered.delete(ack));
  // Unlike `exit`, this follows the worker's last reply.
  child.once("close", () => {
    for (const accepted of unanswered.values()) accepted.close();
    unanswered.clear();
  });
}
