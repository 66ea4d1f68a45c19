import { globSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { freeBasePort } from "@quorate/base/free-ports";
import test from "ava";
import { clientTools } from "./support/client-tools.ts";
import { commandsOf, IS_LONG, Terminal } from "./support/procedure.ts";

async function backedUpUntil(folder: string): Promise<number> {
  const [head] = globSync(join(folder, "backups/*/head.json"));
  return head ? JSON.parse(await readFile(head, "utf8")).until : 0;
}

test("the procedures for continuous backup restore a deleted object after all disks are lost", async (t) => {
  const [serve, status, verify] = await commandsOf("operations.md", "Back up continuously");
  const [list, restore, serveAgain] = await commandsOf("operations.md", "Restore to any second");
  // One member, on free ports.
  const here = `--members 1 --base-port ${await freeBasePort(20)}`;
  const kubectl = `${(await clientTools()).kubectl} --kubeconfig .quorate/kubeconfig`;
  const terminal = await Terminal.open(t);
  const cluster = terminal.start(`${serve} ${here}`);
  await cluster.until((line) => line.includes("Quorate is ready"));
  await terminal.run(`${kubectl} create configmap shop`);
  const time = new Date(Date.now() + 1).toISOString();
  await pause(2);
  await terminal.run(`${kubectl} delete configmap shop`);
  t.regex((await terminal.run(status!)).stdout, /^Backup to \S+backups: /m);
  // A member that stops waits only 2 s for its last upload.
  while ((await backedUpUntil(terminal.folder)) <= Date.parse(time)) await pause(50);
  await cluster.end();
  t.regex((await terminal.run(verify!)).stdout, /segments, intact\n {2}restored up to/);
  await rm(join(terminal.folder, ".quorate"), { recursive: true });

  t.regex((await terminal.run(list!)).stdout, /^TIMELINE .*\n\d{8}T/);
  if (IS_LONG) {
    const interrupted = terminal.start(`${restore!.replace("$TIME", time)} ${here}`);
    await interrupted.until((line) => line.startsWith("Restoring ["));
    await interrupted.end("SIGKILL");
  }
  t.regex((await terminal.run(`TIME=${time}; ${restore} ${here}`)).stderr, /Restoring \[#+\] 100%/);
  await terminal.start(serveAgain!).until((line) => line.includes("Quorate is ready"));
  t.is((await terminal.run(`${kubectl} get configmap shop -o name`)).stdout, "configmap/shop\n");
});
