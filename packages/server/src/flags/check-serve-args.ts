/**
 * Validates the flags that `quorate cluster` passes to every member before any starts, so that an error is
 * reported once, by the command that was typed.
 */
import { CodedError, lookupTable } from "@quorate/base";
import { Command, CommanderError } from "commander";
import { checkApiserverFlags } from "./apiserver-flags.ts";
import { addServeFlags, type ServeFlags } from "./serve-flags.ts";

/** What differs from member to member, and the flag of `quorate cluster` that decides it; "" for none. */
const OF_EACH_MEMBER: Readonly<Record<string, string>> = lookupTable({
  "--name": "",
  "--data-dir": "--data-dir",
  "--secure-port": "--base-port",
  "--initial-cluster": "--members",
  "--listen-peer-urls": "--base-port",
  "--initial-advertise-peer-urls": "--base-port",
  "--etcd-servers": "",
  "--join": "",
  "--join-token": "",
  "--arbiter": "",
});

/** Returns the parsed flags. Throws BAD_FLAGS with the reason, which names the flag. */
export function checkServeArgs(args: readonly string[]): Partial<ServeFlags> {
  if (args.length === 0) return {};
  const command = addServeFlags(new Command("serve")).allowExcessArguments(false).exitOverride();
  command.configureOutput({ writeErr: () => {}, writeOut: () => {} });
  try {
    command.parse(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const why = error.message.replace(/^error: /, "");
    const hint = error.code === "commander.excessArguments" ? "" : " (quorate serve --help lists them)";
    throw rejection(`${why}${hint}`);
  }
  for (const option of command.options) {
    const isGiven = command.getOptionValueSource(option.attributeName()) === "cli";
    const other = OF_EACH_MEMBER[option.long ?? ""];
    if (!isGiven || other === undefined) continue;
    const way = other === "" ? "leave it out" : `give ${other} in front of the --`;
    throw rejection(`${option.long} is set for each of them: ${way}`);
  }
  checkApiserverFlags(command.opts());
  return command.opts();
}

function rejection(message: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", `flags for the members: ${message}`);
}
