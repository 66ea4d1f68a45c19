/** Renders a Helm chart with the `helm` on the PATH. */
import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { messageOf } from "@quorate/base";
import { objectJson } from "@quorate/object";
import { PROGRAM_LIMITS, rejectManifest } from "./manifest-files.ts";

/** All objects of a chart as YAML, for a release `test`. `archive` is absent where `name` is its folder. */
export async function renderChart(
  name: string,
  archive: Buffer | undefined,
  values: object,
  kubeVersion: string,
): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-chart-"));
  try {
    const chart = archive ? join(folder, "chart.tgz") : resolve(name);
    if (archive) await writeFile(chart, archive);
    const valuesFile = join(folder, "values.json");
    await writeFile(valuesFile, objectJson(values));
    const flags = ["--include-crds", "--no-hooks", "--namespace=default", `--values=${valuesFile}`];
    const args = ["template", "test", chart, ...flags, `--kube-version=${kubeVersion}`];
    return (await promisify(execFile)("helm", args, PROGRAM_LIMITS)).stdout;
  } catch (error) {
    const { code, stderr } = error as { code?: unknown; stderr?: string };
    const missing = "its templates need helm on the PATH; install it, or name what `helm template` prints";
    return rejectManifest(`${name}: ${code === "ENOENT" ? missing : stderr?.trim() || messageOf(error)}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
