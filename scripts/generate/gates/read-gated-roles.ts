/** Runs gated-roles.go with the Go modules of a release. */
import { fileURLToPath } from "node:url";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import type { KubernetesObject } from "../../../packages/object/src/index.ts";

const PROGRAM = fileURLToPath(new URL("gated-roles.go", import.meta.url));

/** An object as it is with all gates enabled; its other fields name the gates that its parts need. */
export interface GatedRole {
  readonly object: KubernetesObject;
}

/** Each bootstrap role and binding that depends on a gate. */
export function readGatedRoles(source: ReleaseSource, settable: readonly string[]): GatedRole[] {
  return source
    .go("run", PROGRAM, ...settable)
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}
