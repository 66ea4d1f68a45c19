/** `npm run scale`: a cluster's traffic (pods, kubelets, controllers) by client-go. See docs/scaling.md. */
import { writeFile } from "node:fs/promises";
import { onInterrupt } from "./on-interrupt.ts";
import { runChurn } from "./scale/churn.ts";
import { runEnvelope } from "./scale/envelope.ts";
import { runRows } from "./scale/rows.ts";
import { HELP, parseScaleOptions, type ScaleOptions } from "./scale/scale-options.ts";
import { ScaleRun } from "./scale/scale-run.ts";
import { runStorm } from "./scale/storm.ts";
import { buildReferences } from "./targets/reference-binaries.ts";

const COMMANDS = { rows: runRows, envelope: runEnvelope, storm: runStorm, churn: runChurn };

async function main(options: ScaleOptions): Promise<void> {
  const note = (line: string) => void process.stderr.write(`${line}\n`);
  const program = options.client ?? (await buildReferences(note, ["scale"])).scale;
  const run = new ScaleRun(options, program, note);
  onInterrupt(() => run.close());
  try {
    const { text, figures, missed } = await COMMANDS[options.command](run);
    const { command, nodes, pods } = options;
    process.stdout.write(`${command}: ${nodes} nodes, ${pods} pods\n\n${text}\n`);
    if (options.json) await writeFile(options.json, JSON.stringify({ options, figures, missed }, null, 2));
    if (missed.length === 0) return;
    process.stdout.write(`\nMissed: ${missed.join("; ")}\n`);
    process.exitCode = 1;
  } finally {
    await run.close();
  }
}

try {
  const options = parseScaleOptions(process.argv.slice(2));
  if (options) await main(options);
  else process.stdout.write(HELP);
} catch (error) {
  process.stderr.write(`scale: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
