/** The simulated nodes of a local cluster: they run in the process that started it, and end with it. */
import { createWriteStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { LocalCluster } from "./local-cluster.ts";
import { type LocalNodes, type LocalNodesOptions, startLocalNodes } from "./nodes/start-local-nodes.ts";

/** Resolves once they are ready; they log to a file next to the members' logs. */
export async function startNodesOf(
  { dataDirectory, layout }: LocalCluster,
  options: Pick<LocalNodesOptions, "count" | "runsCommands" | "realControllers" | "version" | "signal">,
): Promise<LocalNodes> {
  const read = (name: string) => readFile(join(layout.certificateFolder, name), "utf8");
  const output = createWriteStream(join(dataDirectory, "logs", "nodes.log"), { flags: "a" });
  const nodes = await startLocalNodes({
    ...options,
    urls: layout.members.map(({ endpoint }) => endpoint),
    authority: { certificate: await read("ca.crt"), key: await read("ca.key") },
    folder: join(dataDirectory, "nodes"),
    log: (level, message, fields) => {
      if (level !== "debug")
        output.write(`${JSON.stringify({ level, time: Date.now(), ...fields, msg: message })}\n`);
    },
  });
  return {
    names: nodes.names,
    stop: async () => {
      await nodes.stop();
      output.end();
    },
  };
}
