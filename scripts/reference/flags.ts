/** docs/flags.md from the commands themselves: what `--help` knows, as tables. */
import { makeProgram } from "../../packages/quorate/src/commands/program.ts";
import { FLAG_GROUPS } from "../../packages/store-server/src/store/store-flags.ts";
import { cell } from "./markdown.ts";

type Command = Awaited<ReturnType<typeof makeProgram>>;
type Option = Command["options"][number];

const HEAD = `# Flags

Generated from the commands by \`node scripts/generate-reference.ts\`; \`quorate COMMAND --help\` shows the
same. A flag of kube-apiserver or etcd does what it does there. Those that are accepted without effect, or
rejected, are in [compatibility](compat.md#flags).
`;

/** The whole page. */
export async function flagsPage(): Promise<string> {
  const program = await makeProgram(undefined);
  const parts = [HEAD];
  for (const command of program.commands) {
    if (command.name() === "store") parts.push(storePart(command));
    else parts.push(...commandParts(command, command.name()));
  }
  return parts.join("\n");
}

function commandParts(command: Command, path: string): string[] {
  const args = command.registeredArguments.map((argument) => {
    const text = `${argument.name().toUpperCase()}${argument.variadic ? "..." : ""}`;
    return argument.required ? ` ${text}` : ` [${text}]`;
  });
  const out = [`## quorate ${path}${args.join("")}\n\n${sentence(command.description())}\n`];
  for (const [heading, options] of byGroup(command)) {
    if (heading !== "") out.push(`### ${heading.replace(/:$/, "")}\n`);
    out.push(table(options));
  }
  for (const inner of command.commands) out.push(...commandParts(inner, `${path} ${inner.name()}`));
  return out;
}

function byGroup(command: Command): Map<string, Option[]> {
  const groups = new Map<string, Option[]>();
  for (const option of command.options) {
    if (option.hidden) continue;
    const heading = option.helpGroupHeading ?? "";
    const known = groups.get(heading);
    if (known === undefined) groups.set(heading, [option]);
    else known.push(option);
  }
  return groups;
}

function table(options: readonly Option[]): string {
  const rows = options.map(({ flags, description, defaultValue, defaultValueDescription }) => {
    const isEmpty = defaultValue === undefined || String(defaultValue) === "";
    const initial = isEmpty ? "" : (defaultValueDescription ?? String(defaultValue));
    return `| \`${cell(flags)}\` | ${initial === "" ? "" : `\`${cell(initial)}\``} | ${cell(description)} |`;
  });
  return ["| flag | default | |", "|---|---|---|", ...rows, ""].join("\n");
}

/** `quorate store` reads its flags as etcd does. */
function storePart(command: Command): string {
  const out = [`## quorate store\n\n${sentence(command.description())}\n`];
  for (const [heading, flags] of FLAG_GROUPS) {
    const rows = Object.entries(flags).map(([name, [, initial, description]]) => {
      return `| \`--${name}\` | ${initial === "" ? "" : `\`${cell(initial)}\``} | ${cell(description)} |`;
    });
    out.push(`### ${heading}\n`, "| flag | default | |", "|---|---|---|", ...rows, "");
  }
  return out.join("\n");
}

function sentence(text: string): string {
  const whole = text.slice(0, 1).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(whole) ? whole : `${whole}.`;
}
