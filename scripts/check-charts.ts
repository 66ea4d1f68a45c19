/**
 * Installs, upgrades and uninstalls Helm charts with `--wait`, each on a new control plane with three
 * simulated nodes. Needs `helm` on the PATH. Exits with 1 if a step fails.
 *
 *   node scripts/check-charts.ts [--real-controllers] CHART_FOLDER...
 *
 * Beside a chart's folder, FOLDER.values.yaml gives its values, and FOLDER.objects.yaml the objects that must
 * exist first, such as a Secret that one of its Jobs would create.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs, promisify } from "node:util";
import { startControlPlane } from "../packages/testing/src/control-plane.ts";

const { values: flags, positionals: charts } = parseArgs({
  allowPositionals: true,
  options: { "real-controllers": { type: "boolean" }, timeout: { type: "string", default: "2m" } },
});
if (charts.length === 0) {
  console.error("usage: node scripts/check-charts.ts [--real-controllers] [--timeout 2m] CHART_FOLDER...");
  process.exit(2);
}

/** Prints one line for the chart, then Helm's warnings, or the error and the cluster's warning events. */
async function check(chart: string, kubeconfig: string): Promise<boolean> {
  const [values, objects] = [`${chart}.values.yaml`, `${chart}.objects.yaml`];
  const name = basename(chart);
  const plane = await startControlPlane({
    nodes: 3,
    realControllers: flags["real-controllers"],
    objects: existsSync(objects) ? objects : [],
  });
  const source = [chart, ...(existsSync(values) ? ["--values", values] : [])];
  // Charts that pass either value on to their pods roll them out again.
  const change = ["--set-string", "podAnnotations.upgraded=yes,global.podAnnotations.upgraded=yes"];
  const steps = [
    ["install", name, ...source],
    ["upgrade", name, ...source, ...change, "--skip-schema-validation"],
    ["uninstall", name],
  ];
  const common = ["--wait", `--timeout=${flags.timeout}`, `--kubeconfig=${kubeconfig}`];
  const warnings = new Set<string>();
  try {
    await plane.writeKubeconfig(kubeconfig);
    for (const step of steps) {
      const { stderr } = await promisify(execFile)("helm", [...step, ...common]);
      for (const [warning] of stderr.matchAll(/not simulated: [^"\n]*/g)) warnings.add(warning);
    }
    console.log([`ok      ${name}`, ...warnings].join("\n          "));
    return true;
  } catch (error) {
    const events = await plane.client.request("GET", "/api/v1/events?fieldSelector=type=Warning");
    const messages = (events as { items: { message: string }[] }).items.map(({ message }) => message);
    console.log([`FAILED  ${name}`, (error as Error).message, ...new Set(messages)].join("\n          "));
    return false;
  } finally {
    await plane.stop();
  }
}

const folder = await mkdtemp(join(tmpdir(), "quorate-charts-"));
try {
  for (const chart of charts) {
    if (!(await check(resolve(chart), join(folder, "kubeconfig")))) process.exitCode = 1;
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}
