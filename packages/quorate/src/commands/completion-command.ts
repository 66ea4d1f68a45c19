/** `quorate completion`: a script that lets the shell complete commands and flags. */

import { oneOf } from "@quorate/server/flag-values";
import { Command } from "commander";

const HELP = `
Try it in the shell at hand:
  source <(quorate completion bash)
  source <(quorate completion zsh)
  quorate completion fish | source

Keep it by writing the script to where the shell looks, for example
  bash  /etc/bash_completion.d/quorate
  zsh   "\${fpath[1]}/_quorate"
  fish  ~/.config/fish/completions/quorate.fish
`;

/** The command; `allCommands` makes the program that is completed. */
export function completionCommand(allCommands: () => Promise<Command>): Command {
  return new Command("completion")
    .description("print a shell completion script")
    .argument("<shell>", "bash, zsh or fish", oneOf("bash", "zsh", "fish"))
    .addHelpText("after", HELP)
    .action(async (shell: "bash" | "zsh" | "fish") => {
      const [scripts, { FLAG_GROUPS }] = await Promise.all([
        import("../terminal/completion-scripts.ts"),
        import("@quorate/store-server/store-flags"),
      ]);
      const store = FLAG_GROUPS.flatMap(([, flags]) =>
        Object.entries(flags).map(([name, [, , description]]) => ({ word: `--${name}`, description })),
      );
      const places = scripts.placesOf(await allCommands(), { "/store": store });
      process.stdout.write(scripts.SCRIPTS[shell](places));
    });
}
