/** The commands of `quorate`, one file each. */

import { lookupTable } from "@quorate/base";
import { failureLine } from "@quorate/host/failure-line";
import { Command } from "commander";

/** In the order of --help. Only the requested command is loaded, which makes a member's start quicker. */
const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = lookupTable({
  cluster: async () => (await import("./cluster-command.ts")).clusterCommand(),
  status: async () => (await import("./status-command.ts")).statusCommand(),
  logs: async () => (await import("./logs-command.ts")).logsCommand(),
  serve: async () => (await import("./serve-command.ts")).serveCommand(),
  certs: async () => (await import("./certs-command.ts")).certsCommand(),
  user: async () => (await import("./user-command.ts")).userCommand(),
  node: async () => (await import("./node-command.ts")).nodeCommand(),
  why: async () => (await import("./why/why-command.ts")).whyCommand(),
  history: async () => (await import("./history/history-command.ts")).historyCommand(),
  undo: async () => (await import("./undo/undo-command.ts")).undoCommand(),
  ui: async () => (await import("./ui-command.ts")).uiCommand(),
  member: async () => (await import("./member-command.ts")).memberCommand(),
  snapshot: async () => (await import("./snapshot-command.ts")).snapshotCommand(),
  flow: async () => (await import("./flow/flow-command.ts")).flowCommand(),
  audit: async () => (await import("./audit/audit-command.ts")).auditCommand(),
  reencrypt: async () => (await import("./reencrypt/reencrypt-command.ts")).reencryptCommand(),
  verify: async () => (await import("./verify-command.ts")).verifyCommand(),
  store: async () => (await import("./store-command.ts")).storeCommand(),
  "test-env": async () => (await import("./test-env-command.ts")).testEnvCommand(),
  plane: async () => (await import("./plane-command.ts")).planeCommand(),
  fault: async () => (await import("./fault-command.ts")).faultCommand(),
  check: async () => (await import("./check/check-command.ts")).checkCommand(),
  import: async () => (await import("./copy/import-command.ts")).importCommand(),
  export: async () => (await import("./copy/export-command.ts")).exportCommand(),
  completion: async () =>
    (await import("./completion-command.ts")).completionCommand(() => makeProgram(undefined)),
  version: async () => (await import("./version-command.ts")).versionCommand(),
});

const arbiter = async () => (await import("./arbiter-command.ts")).arbiterCommand();

/** With the command of that name, or with all of them where there is none. Parsing throws CommanderErrors. */
export async function makeProgram(asked: string | undefined, args: readonly string[] = []): Promise<Command> {
  const program = new Command("quorate")
    .description("A Kubernetes API server with its own Raft-replicated, etcd-v3-compatible store.")
    .helpCommand("help [command]", "show the flags of a command")
    .option("-V, --version", "the same as version")
    .configureOutput({
      outputError: (text, write) =>
        write(`quorate: ${failureLine(text.replace(/^error: /, ""))} (see --help)\n`),
    })
    .exitOverride();
  const isArbiter = asked === "serve" && args.includes("--arbiter");
  const one = isArbiter
    ? arbiter
    : asked !== undefined && Object.hasOwn(COMMANDS, asked)
      ? COMMANDS[asked]
      : undefined;
  for (const make of one ? [one] : Object.values(COMMANDS)) {
    program.addCommand(inherit((await make()).copyInheritedSettings(program), program));
  }
  return program;
}

/** Subcommands at every depth report usage errors as the program does, and show lists as they are typed. */
function inherit(command: Command, program: Command): Command {
  for (const subcommand of command.commands) inherit(subcommand, program);
  for (const option of command.options) {
    const { defaultValue } = option;
    if (Array.isArray(defaultValue)) option.defaultValueDescription ??= defaultValue.join(",") || "none";
  }
  return command.configureOutput(program.configureOutput()).exitOverride();
}
