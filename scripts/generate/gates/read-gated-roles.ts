/** Runs gated-roles.go, with the Go modules that kube-apiserver is built from. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("gated-roles.go", import.meta.url));
const MODULE = fileURLToPath(new URL("../../../bench/reference/apiserver", import.meta.url));

/** The JSON of each bootstrap role and binding that depends on a gate. */
export function readGatedRoles(): string[] {
  // Its stderr has a warning for each GA gate that it sets; a failure throws with all of it.
  const output = execFileSync("go", ["run", PROGRAM], { cwd: MODULE, encoding: "utf8", stdio: "pipe" });
  return output.trim().split("\n");
}
