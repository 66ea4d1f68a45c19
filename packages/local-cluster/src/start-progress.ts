/** Shows how the members of a local cluster start: a line for each, until all are ready or can't run. */
import type { LocalCluster } from "./local-cluster.ts";

/**
 * Starts the cluster and resolves once a majority is ready. Rejects like `untilReady`. An aborted `signal`
 * ends the display; the caller stops the cluster.
 */
export async function startWithProgress(cluster: LocalCluster, signal: AbortSignal): Promise<void> {
  const { Listr } = await import("listr2");
  if (signal.aborted) return;
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  signal.addEventListener("abort", () => stop(), { once: true });
  const tasks = cluster.members.map((member) => ({
    title: `Member ${member.name}`,
    task: (_context: unknown, task: { skip(message: string): void }) => {
      const settled = new Promise<void>((done, fail) => {
        member.once("ready", done);
        // The reason is printed on a line of its own.
        member.once("failed", () => fail(new Error("it can't run")));
        member.on("died", (_how, restartMs) => {
          if (restartMs === undefined) fail(new Error("it stays down"));
        });
      });
      return Promise.race([settled, stopped.then(() => task.skip("stopped"))]);
    },
  }));
  const list = new Listr(tasks, {
    concurrent: true,
    exitOnError: false,
    registerSignalListeners: false,
    renderer: process.stdout.isTTY ? "default" : "simple",
    rendererOptions: { collapseErrors: false },
    fallbackRenderer: "simple",
  });
  const shown = list.run();
  cluster.start();
  try {
    await Promise.race([cluster.untilReady(), stopped]);
  } catch (error) {
    // Lets the last member's line render before further output.
    await new Promise((resolve) => setImmediate(resolve));
    stop();
    await shown;
    throw error;
  }
  await shown;
}
