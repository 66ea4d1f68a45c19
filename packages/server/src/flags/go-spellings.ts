/** The other spellings of flags that kube-apiserver accepts: underscores, `-v=4`, and deprecated names. */
import { lookupTable } from "@quorate/base";
import type { Command } from "commander";

const RENAMED: Readonly<Record<string, string>> = lookupTable({
  "-v": "--v",
  "--audit-webhook-batch-initial-backoff": "--audit-webhook-initial-backoff",
});

/** Makes the command read them as the flags that they stand for. */
export function acceptGoSpellings(command: Command): Command {
  const respell = (argument: string): string =>
    argument.replace(/^-[\w-]+(?==|$)/, (given) => {
      const dashed = given.replaceAll("_", "-");
      const name = RENAMED[dashed] ?? dashed;
      return command.options.some(({ long }) => long === name) ? name : given;
    });
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => parseOptions(args.map(respell));
  return command;
}
