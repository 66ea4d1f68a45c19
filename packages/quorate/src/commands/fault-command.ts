/**
 * `quorate fault KIND`: fault injection for tests in any language.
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
import { type ClusterFlags, withClusterFlags } from "./cluster-flags.ts";

interface FaultFlags extends Omit<FaultOrder, "fault">, ClusterFlags {
  readonly clear?: true;
}

async function fault(kind: string | undefined, flags: FaultFlags): Promise<void> {
  const { kubeconfig, context, dataDir, clear, ...which } = flags;
  const cluster = { kubeconfig, context, dataDir };
  if (clear) await askPlane(cluster, PLANE_PATHS.clear, {});
  if (kind !== undefined) {
    await askPlane(cluster, PLANE_PATHS.faults, { fault: kind, ...which });
  } else if (Object.keys(which).length > 0) {
    throw new CodedError("BAD_FLAGS", `say which fault: ${FAULT_KINDS.join(", ")}`);
  } else if (!clear) {
    const given = (await askPlane(cluster, PLANE_PATHS.faults)) as JsonObject & readonly GivenFault[];
    for (const one of given) process.stdout.write(`${escapeControlCharacters(lineOf(one))}\n`);
  }
}

function lineOf({ fault: kind, verb, resource, namespace, name, userAgent }: GivenFault): string {
  const object = [namespace, resource, name].filter((part) => part !== "").join("/");
  return `${kind}  ${verb} ${object}  ${userAgent}`;
}

/** The command. */
export function faultCommand(): Command {
  return withClusterFlags(new Command("fault"))
    .description("inject faults into a test control plane; without a kind, list the injected ones")
    .addArgument(new Argument("[kind]", "what happens").choices(FAULT_KINDS))
    .option("--verbs <verbs>", "only these verbs (default: all that the fault applies to)", list)
    .option("--resource <plural>", "only this resource")
    .option("--namespace <name>", "only this namespace")
    .option("--name <name>", "only objects with this name")
    .option("--user-agent <text>", "only clients whose User-Agent contains this")
    .option("--webhook <name>", "the webhook that is down (default: all)")
    .option("--times <number>", "number of times to inject it (default: always)", integer(1))
    .option("--chance <number>", "probability, from 0 to 1", fraction(1))
    .option(
      "--ms <number>",
      "duration of a delay, an election or a watch lag, or the time until a watch is dropped",
      integer(0),
    )
    .option("--clear", "first remove all earlier faults")
    .action(fault);
}
