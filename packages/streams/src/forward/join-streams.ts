/** Pipes two connections to each other, including ends and errors. */
import type { Duplex } from "node:stream";

/** How long a client may continue after the target has ended its output, as in container runtimes. */
const LINGER_MS = 500;

/**
 * Resolves when both are closed, or with the first error of `target`. Each direction ends on its own;
 * destroying one side closes the other.
 */
export function joinStreams(client: Duplex, target: Duplex): Promise<Error | undefined> {
  return new Promise((resolve) => {
    let failure: Error | undefined;
    target.on("error", (error) => {
      failure ??= error;
    });
    client.on("error", () => {});
    client.pipe(target);
    target.pipe(client);
    target.once("end", () => {
      const timer = setTimeout(() => target.destroy(), LINGER_MS);
      target.once("close", () => clearTimeout(timer));
    });
    client.once("reset", () => target.destroy());
    client.once("close", () => target.destroy());
    target.once("close", () => {
      // The target's last output must still be delivered.
      if (!target.readableEnded) client.end();
      resolve(failure);
    });
  });
}
