/**
 * Validates the flags that `quorate cluster` passes to every member before any starts, so that an error is
 * reported once, by the command that was typed.
 */
import { CodedError, lookupTable } from "@quorate/base";
import { Command, CommanderError } from "commander";
import { checkApiserverFlags } from "./apiserver-flags.ts";
import { addServeFlags, type ServeFlags } from "./serve-flags.ts";
import { suggestionFor } from "./suggestion.ts";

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

/** The flags, and the long names of those that were given. Throws what `rejection` returns. */
export function parseServeArgs(
  args: readonly string[],
  rejection: (message: string) => Error,
): { flags: ServeFlags; given: Set<string> } {
  const command = addServeFlags(new Command("serve")).allowExcessArguments(false).exitOverride();
  command.configureOutput({ writeErr: () => {}, writeOut: () => {} });
  try {
    command.parse(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const why = error.message.replace(/^error: /, "");
    const hint = error.code === "commander.excessArguments" ? "" : " (quorate serve --help lists them)";
    // commander suggests nothing for `--name=value`.
    const [, unknown] = /^unknown option '(--[^=']+)=/.exec(why) ?? [];
    const names = command.options.map(({ long }) => long ?? "");
    throw rejection(`${why}${hint}${unknown ? suggestionFor(unknown, names) : ""}`);
  }
  const given = command.options.filter((one) => command.getOptionValueSource(one.attributeName()) === "cli");
  return { flags: command.opts(), given: new Set(given.map(({ long }) => long ?? "")) };
}

/** Returns the parsed flags. Throws BAD_FLAGS with the reason, which names the flag. */
export function checkServeArgs(args: readonly string[]): Partial<ServeFlags> {
  if (args.length === 0) return {};
  const { flags, given } = parseServeArgs(args, rejection);
  for (const name of given) {
    const other = OF_EACH_MEMBER[name];
    if (other === undefined) continue;
    const way = other === "" ? "leave it out" : `give ${other} in front of the --`;
    throw rejection(`${name} is set for each of them: ${way}`);
  }
  checkApiserverFlags({ ...flags });
  return flags;
}

function rejection(message: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", `flags for the members: ${message}`);
}
