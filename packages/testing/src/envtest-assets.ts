/**
 * Programs that take the flags of etcd and kube-apiserver, for test environments that start both themselves
 * (controller-runtime's envtest, by KUBEBUILDER_ASSETS).
 */
import { chmod, symlink, writeFile } from "node:fs/promises";
import { delimiter, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { isFile } from "@quorate/host/is-file";

const COMMAND = fileURLToPath(new URL("../../quorate/bin/quorate.mjs", import.meta.url));

/**
 * Writes them into a folder; kubectl is the one of the PATH, where there is one. `serveArgs` precede the
 * flags that the test environment passes to its kube-apiserver.
 */
export async function writeEnvtestAssets(
  folder: string,
  controllers = ["*"],
  serveArgs: readonly string[] = [],
): Promise<void> {
  const programs = {
    etcd: "store",
    "kube-apiserver": [`serve --controllers=${quoted(controllers.join(","))}`, ...serveArgs.map(quoted)].join(
      " ",
    ),
  };
  for (const [name, command] of Object.entries(programs)) {
    const file = join(folder, name);
    await writeFile(file, `#!/bin/sh\nexec ${quoted(process.execPath)} ${quoted(COMMAND)} ${command} "$@"\n`);
    await chmod(file, 0o755);
  }
  for (const place of (process.env["PATH"] ?? "").split(delimiter)) {
    const kubectl = resolve(place, "kubectl");
    if (place === "" || !(await isFile(kubectl))) continue;
    await symlink(kubectl, join(folder, "kubectl"));
    return;
  }
}

/** As one word of a shell. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
