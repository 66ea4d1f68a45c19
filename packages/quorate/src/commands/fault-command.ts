/**
 * `quorate fault KIND`: what clients must live with, on order, from tests in any language.
 *
 *   quorate fault conflict --resource deployments --times 2
 */
import { CodedError, escapeControlCharacters } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import { fraction, integer, list } from "@quorate/server/flag-values";
import { askPlane } from "@quorate/testing/ask-plane";
import { FAULT_KINDS, type FaultOrder } from "@quorate/testing/fault-order";
import type { GivenFault } from "@quorate/testing/fault-trace";
import { PLANE_PATHS } from "@quorate/testing/plane-endpoints";
import { Argument, Command } from "commander";
import { planeKubeconfigOption } from "./plane-command.ts";

interface FaultFlags extends Omit<FaultOrder, "fault"> {
  readonly kubeconfig: string;
  readonly clear?: true;
}

async function fault(kind: string | undefined, flags: FaultFlags): Promise<void> {
  const { kubeconfig, clear, ...which } = flags;
  if (clear) await askPlane(kubeconfig, PLANE_PATHS.clear, {});
  if (kind !== undefined) {
    await askPlane(kubeconfig, PLANE_PATHS.faults, { fault: kind, ...which });
  } else if (Object.keys(which).length > 0) {
    throw new CodedError("BAD_FLAGS", `say which fault: ${FAULT_KINDS.join(", ")}`);
  } else if (!clear) {
    const given = (await askPlane(kubeconfig, PLANE_PATHS.faults)) as JsonObject & readonly GivenFault[];
    for (const one of given) process.stdout.write(`${escapeControlCharacters(lineOf(one))}\n`);
  }
}

function lineOf({ fault: kind, verb, resource, namespace, name, userAgent }: GivenFault): string {
  const object = [namespace, resource, name].filter((part) => part !== "").join("/");
  return `${kind}  ${verb} ${object}  ${userAgent}`;
}

/** The command. */
export function faultCommand(): Command {
  return new Command("fault")
    .description(
      "order faults for the clients of a control plane for tests; without a kind, show the given ones",
    )
    .addArgument(new Argument("[kind]", "what happens").choices(FAULT_KINDS))
    .option("--verbs <verbs>", "of these requests; by default of all that the fault fits", list)
    .option("--resource <plural>", "of these objects")
    .option("--namespace <name>", "in this namespace")
    .option("--name <name>", "of this name")
    .option("--user-agent <text>", "of clients with this in their User-Agent")
    .option("--webhook <name>", "which is down; by default all")
    .option("--times <number>", "how often; always where absent", integer(1))
    .option("--chance <number>", "how likely, from 0 to 1", fraction(1))
    .option(
      "--ms <number>",
      "of a delay, an election, the lag of a watch, or until a watch is dropped",
      integer(0),
    )
    .option("--clear", "take back all orders before")
    .addOption(planeKubeconfigOption())
    .action(fault);
}
