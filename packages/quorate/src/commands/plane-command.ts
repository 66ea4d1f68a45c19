/** `quorate plane`: what the functions of the testing API do, for tests in any language. */

import { askPlane } from "@quorate/testing/ask-plane";
import { PLANE_PATHS } from "@quorate/testing/plane-endpoints";
import { Command } from "commander";
import { type ClusterFlags, withClusterFlags } from "./cluster-flags.ts";

function action(name: "settled" | "reset", description: string): Command {
  return withClusterFlags(new Command(name))
    .description(description)
    .action(async (flags: ClusterFlags) => {
      await askPlane(flags, PLANE_PATHS[name], {});
    });
}

/** The command. */
export function planeCommand(): Command {
  return new Command("plane")
    .description("control the test control plane from inside quorate test-env")
    .addCommand(action("settled", "wait until the built-in controllers have nothing left to do"))
    .addCommand(action("reset", "restore all objects to their state when the command started"));
}
