/** `quorate plane`: what the functions of the testing API do, for tests in any language. */
import { join } from "node:path";
import { askPlane } from "@quorate/testing/ask-plane";
import { PLANE_PATHS } from "@quorate/testing/plane-endpoints";
import { Command, Option } from "commander";

/** `quorate test-env` passes the kubeconfig of its control plane in the environment. */
export function planeKubeconfigOption(): Option {
  return new Option("--kubeconfig <file>", "the administrator's")
    .env("KUBECONFIG")
    .default(join(".quorate", "kubeconfig"));
}

function action(name: "settled" | "reset", description: string): Command {
  return new Command(name)
    .description(description)
    .addOption(planeKubeconfigOption())
    .action(async ({ kubeconfig }: { readonly kubeconfig: string }) => {
      await askPlane(kubeconfig, PLANE_PATHS[name], {});
    });
}

/** The command. */
export function planeCommand(): Command {
  return new Command("plane")
    .description("control the test control plane from inside quorate test-env")
    .addCommand(action("settled", "wait until the built-in controllers have nothing left to do"))
    .addCommand(action("reset", "restore all objects to their state when the command started"));
}
